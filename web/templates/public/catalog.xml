<?xml version="1.0" encoding="utf-8"?>
{% set xsd, authority = "http://www.w3.org/2001/XMLSchema#", "http://publications.europa.eu/resource/authority" %}
{% set frequencies = {"year": "ANNUAL", "quarter": "QUARTERLY", "month": "MONTHLY", "day": "DAILY", "never": "NEVER"} %}
{% macro page_url(number) %}{{ full_address(url_for("public.data_catalogue", unit=unit and unit.code, page=number)) }}{% endmacro %}
{% macro publisher(code, name) %}<dct:publisher><foaf:Organization{% if code != nation %} rdf:about="{{ full_address(url_for("public.status", unit=code)) }}"{% endif %}><foaf:name>{{ name }}</foaf:name></foaf:Organization></dct:publisher>{% endmacro %}
<rdf:RDF xmlns:rdf="http://www.w3.org/1999/02/22-rdf-syntax-ns#" xmlns:rdfs="http://www.w3.org/2000/01/rdf-schema#"
  xmlns:dcat="http://www.w3.org/ns/dcat#" xmlns:dct="http://purl.org/dc/terms/" xmlns:foaf="http://xmlns.com/foaf/0.1/"
  xmlns:vcard="http://www.w3.org/2006/vcard/ns#" xmlns:hydra="http://www.w3.org/ns/hydra/core#" xmlns:gdc="urn:saanphaen:gdcatalog:">
  <dcat:Catalog rdf:about="{{ full_address(url_for("public.datasets", unit=unit and unit.code)) }}">
    <dct:title>{{ _("Open data") }}{{ unit.name_th if unit }}</dct:title>
    <dct:description>{{ _("Statistics that anybody can read and download") }}</dct:description>
    {{ publisher(owner.code, owner.name_th) if owner }}
    {% for release in releases %}
      {% set about, url = release.description, full_address(url_for("public.dataset", measure_id=release.measure_id)) %}
      {% set contact = about.terms.contact_email|public_on_purpose("dataset_contact") %}
      {% set fields = about.catalog_fields() %}
      {% set area = english_names.get(release.catalogue, release.catalogue) %}
      <dcat:dataset>
        <dcat:Dataset rdf:about="{{ url }}">
          <dct:identifier>{{ url }}</dct:identifier>
          {# CKAN builds a dataset's name from the ASCII characters of its title. #}
          <dct:title>{{ about.title }} ({{ area }} dataset {{ release.measure_id }})</dct:title>
          <dct:description>{{ about.terms.notes }}&#10;&#10;{{ _("Keywords") }}: {{ about.terms.tags|join(", ") }}</dct:description>
          <dcat:landingPage rdf:resource="{{ url }}"/>
          {% for tag in ckan_tags(about.terms.tags + [area]) %}<dcat:keyword>{{ tag }}</dcat:keyword>{% endfor %}
          <dct:modified rdf:datatype="{{ xsd }}dateTime">{{ release.recorded_at.isoformat() }}</dct:modified>
          <dct:language rdf:resource="{{ authority }}/language/THA"/>
          <dct:accessRights rdf:resource="{{ authority }}/access-right/PUBLIC"/>
          <dct:accrualPeriodicity rdf:resource="{{ authority }}/frequency/{{ frequencies[about.frequency] }}"/>
          {{ publisher(release.catalogue, about.publisher) }}
          <dcat:contactPoint><vcard:Organization><vcard:fn>{{ about.maintainer }}</vcard:fn><vcard:hasEmail rdf:resource="mailto:{{ contact|urlencode|replace("%40", "@") }}"/></vcard:Organization></dcat:contactPoint>
          <dct:provenance><dct:ProvenanceStatement><rdfs:label>{{ fields.data_source }}</rdfs:label></dct:ProvenanceStatement></dct:provenance>
          <dct:temporal><dct:PeriodOfTime><dcat:startDate rdf:datatype="{{ xsd }}date">{{ about.first_day }}</dcat:startDate><dcat:endDate rdf:datatype="{{ xsd }}date">{{ about.last_day }}</dcat:endDate></dct:PeriodOfTime></dct:temporal>
          {% for name, text in fields.items() %}<gdc:{{ name }}>{{ text }}</gdc:{{ name }}>{% endfor %}
          {% for ending, media_type in (("csv", "text/csv"), ("json", "application/json")) %}
            <dcat:distribution>
              <dcat:Distribution rdf:about="{{ url }}#{{ ending }}">
                <dct:title>{{ about.title }} ({{ ending|upper }})</dct:title>
                <dcat:accessURL rdf:resource="{{ url }}"/>
                <dcat:downloadURL rdf:resource="{{ url }}.{{ ending }}"/>
                <dct:format>{{ ending|upper }}</dct:format>
                <dcat:mediaType rdf:resource="https://www.iana.org/assignments/media-types/{{ media_type }}"/>
                {# CKAN recognises a licence by this title, which it spells in the singular. #}
                <dct:license><dct:LicenseDocument rdf:about="{{ about.licence.url }}"><dct:title>{{ about.licence.catalog_name|replace("Attributions", "Attribution") }}</dct:title></dct:LicenseDocument></dct:license>
              </dcat:Distribution>
            </dcat:distribution>
          {% endfor %}
        </dcat:Dataset>
      </dcat:dataset>
    {% endfor %}
  </dcat:Catalog>
  {# Older harvesters read only `nextPage`. #}
  <hydra:PagedCollection rdf:about="{{ page_url(page.number) }}">
    <hydra:totalItems rdf:datatype="{{ xsd }}integer">{{ page.total }}</hydra:totalItems>
    {% if page.next %}<hydra:next rdf:resource="{{ page_url(page.next) }}"/><hydra:nextPage>{{ page_url(page.next) }}</hydra:nextPage>{% endif %}
  </hydra:PagedCollection>
</rdf:RDF>
