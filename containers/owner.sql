-- Makes `saanphaen` the ordinary owner of its database. The service `owner` runs this as that role, in one transaction.
--
-- PostgreSQL's image creates `saanphaen` as the first superuser, which can never lose that power. So this script renames
-- it to `postgres`, and gives its name, its password and its objects to a new role. After that, it changes nothing.
SELECT rolsuper AS is_superuser FROM pg_roles WHERE rolname = current_user \gset
\if :is_superuser

SELECT rolpassword AS password_hash FROM pg_authid WHERE rolname = current_user \gset
CREATE ROLE new_owner SUPERUSER;

-- A role cannot rename itself, so the two rename each other.
SET SESSION AUTHORIZATION new_owner;
ALTER ROLE saanphaen RENAME TO postgres;
SET SESSION AUTHORIZATION postgres;
ALTER ROLE new_owner RENAME TO saanphaen;

-- Without a password, the superuser can connect only from inside the database's container.
ALTER ROLE postgres PASSWORD NULL;
ALTER ROLE saanphaen NOSUPERUSER LOGIN PASSWORD :'password_hash';
ALTER DATABASE saanphaen OWNER TO saanphaen;

-- REASSIGN OWNED refuses the first superuser. This takes the tables, functions and other objects of the schema, apart
-- from those of an extension ('e'), and the sequences and types that follow their table ('a' and 'i').
SELECT format('ALTER %s %s OWNER TO saanphaen', object.type, object.identity)
FROM pg_depend AS member, pg_identify_object(member.classid, member.objid, 0) AS object
WHERE member.refclassid = 'pg_namespace'::regclass AND member.refobjid = 'public'::regnamespace
  AND object.type IN ('table', 'view', 'materialized view', 'sequence', 'function', 'procedure', 'type')
  AND NOT EXISTS (
    SELECT FROM pg_depend AS part
    WHERE (part.classid, part.objid, part.objsubid) = (member.classid, member.objid, 0)
      AND (part.deptype = 'e' OR object.type IN ('sequence', 'type') AND part.deptype IN ('a', 'i'))
  )
\gexec

\endif
