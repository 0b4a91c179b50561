"""Every `saanphaen` command and option and every `make` target that the manual shows exists."""

import re

import click
import pytest

from saanphaen.web.cli import cli
from tests.support.environment.manual import PAGES, ROOT, blocks, is_python

# A program is called at the start of a line, after a shell operator, or through a wrapper such as sudo.
CALL = r"(?:^|[;&|(]|\$ |ExecStart=|\bsudo(?: -u \S+)? |(?:[\d*/,-]+ ){5})\s*(?:\w+=\S+ )*(?:\S*bin/)?%s ([^;&|)#>]*)"
WORD = re.compile(r"[a-z][a-z-]*")


def code_lines(page):
    for block in blocks(page):
        if block.type == "inline":
            yield from (code for _, code in re.findall(r"(`+)(.+?)\1", " ".join(block.content.split())))
        elif block.type in {"fence", "code_block"} and not is_python(block):
            yield from block.content.replace("\\\n", " ").splitlines()


def calls(program, line):
    line = re.sub(r"\"[^\"]*\"|'[^']*'|<[\w -]+>", "VALUE", line.partition(" # ")[0])
    line = re.sub(r"(?<=\w)\|(?=[\w-])", "/", line)  # alternatives, as in `users add|list`, are not a pipe
    return [[word.strip("[]") for word in call.split()] for call in re.findall(CALL % program, line)]


def shown(program):
    return [(page, words) for page in PAGES for line in code_lines(page) for words in calls(program, line)]


def unknown_words(words, command=cli):
    context = click.Context(command, **cli.context_settings)
    options = {name: one for one in command.get_params(context) for name in (*one.opts, *one.secondary_opts)}
    remaining = iter(words)
    for word in remaining:
        if re.match(r"--?[a-z]", word):
            yield from (name for name in word.partition("=")[0].split("/") if name not in options)
            if isinstance(command, click.Group) and word in options and not options[word].is_flag:
                next(remaining, None)  # the option's value is not a subcommand
        elif isinstance(command, click.Group):
            rest = list(remaining)
            for name in filter(WORD.fullmatch, word.split("/")):  # anything else is a placeholder
                child = command.get_command(context, name)
                yield from [name] if child is None else unknown_words(rest, child)


def test_every_command_and_option_exists():
    found = shown("saanphaen")

    assert len(found) > 100
    assert [(page, " ".join(words), word) for page, words in found for word in unknown_words(words)] == []


def all_options(command):
    context = click.Context(command)
    yield from (name for one in command.get_params(context) for name in (*one.opts, *one.secondary_opts))
    if isinstance(command, click.Group):
        for name in command.list_commands(context):
            yield from all_options(command.get_command(context, name))


def test_every_option_shown_without_its_command_exists():
    found = {(page, name) for page in PAGES for line in code_lines(page) for name in re.findall(r"^--\w[\w-]*", line)}
    known = set(all_options(cli))

    assert len(found) > 20
    assert sorted((page, name) for page, name in found if name not in known) == []


def test_every_make_target_exists():
    targets = set(re.findall(r"^([a-z-]+):", (ROOT / "Makefile").read_text("utf-8"), re.MULTILINE))
    found = {(page, word) for page, words in shown("make") for word in words if WORD.fullmatch(word)}

    assert len(found) > 10
    assert sorted((page, target) for page, target in found if target not in targets) == []


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("saanphaen audit verify --anchors FILE|DIR | grep --count x", []),
        ("saanphaen audits", ["audits"]),
        ("saanphaen audit verify|prove", ["prove"]),
        ("sudo -u saanphaen saanphaen --settings file audit prove", ["prove"]),
        ("cd x && A=1 .venv/bin/saanphaen feel '1 > 2' [--port=1]", ["--port"]),
    ],
)
def test_a_wrong_command_or_option_is_detected(line, expected):
    (words,) = calls("saanphaen", line)

    assert list(unknown_words(words)) == expected
