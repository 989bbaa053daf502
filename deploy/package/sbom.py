"""Lists the software in a release as a bill of materials (SBOM) in the format CycloneDX 1.5."""

import datetime
import json
import pathlib
import platform
import urllib.parse
import uuid

import libraries

ARCHIVES = pathlib.Path(__file__).resolve().parents[1] / "third_party/archives.txt"
DASHBOARD_LIBRARIES = ("@dagrejs/dagre", "lit-html", "uplot")


def component(namespace, name, version, **qualifiers):
    purl = f"pkg:{namespace}/{urllib.parse.quote(name)}@{urllib.parse.quote(version, safe=':')}"
    if qualifiers:
        purl += "?" + urllib.parse.urlencode(qualifiers)
    return {"type": "library", "bom-ref": purl, "name": name, "version": version, "purl": purl}


def system():
    release = platform.freedesktop_os_release()
    return {"type": "operating-system", "name": release["ID"], "version": release["VERSION_ID"]}


def packages(*selection):
    """The packages that dpkg-query selects. Security advisories name the source package, `upstream`."""
    columns = "${Package} ${Version} ${Architecture} ${source:Package}@${source:Version}\n"
    rows = libraries.output("dpkg-query", "--show", f"--showformat={columns}", *selection).splitlines()
    namespace, distro = "deb/{name}".format(**system()), "{name}-{version}".format(**system())
    return [
        component(namespace, name, version, arch=architecture, distro=distro, upstream=source)
        for name, version, architecture, source in map(str.split, rows)
        if name != "shoal"
    ]


def packed(bundled_files, librdkafka_version):
    """What every form of the release contains: the bundled libraries, and the code that is compiled in."""
    built = libraries.built_from_source(bundled_files)
    found = packages(*libraries.packages_of([*set(bundled_files) - set(built), *libraries.COMPILED_IN]))
    if built:
        found.append(component("github/confluentinc", "librdkafka", f"v{librdkafka_version}"))
    versions = dict(row.split()[:2] for row in ARCHIVES.read_text(encoding="utf-8").splitlines())
    return found + [component("npm", name, versions[name]) for name in DASHBOARD_LIBRARIES]


def optional(fallback_files):
    """The libraries that only the archive and the wheel contain."""
    return [{**package, "scope": "optional"} for package in packages(*libraries.packages_of(fallback_files))]


def installed(database):
    """The distribution's packages in a dpkg database."""
    return packages(f"--admindir={database}")


def write(file, kind, version, revision, components):
    """Of a component that is listed twice, the last entry is written."""
    unique = {one["bom-ref"]: one for one in components}
    subject = {"type": kind, "bom-ref": "shoal", "name": "shoal", "version": version}
    subject["licenses"] = [{"license": {"id": "Apache-2.0"}}]
    subject["properties"] = [{"name": "shoal:revision", "value": revision}]
    now = datetime.datetime.now(datetime.timezone.utc).isoformat(timespec="seconds")
    document = {
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "serialNumber": uuid.uuid4().urn,
        "version": 1,
        "metadata": {"timestamp": now, "component": subject},
        "components": [system(), *(unique[reference] for reference in sorted(unique))],
        "dependencies": [{"ref": "shoal", "dependsOn": sorted(unique)}],
    }
    pathlib.Path(file).write_text(json.dumps(document, indent=2) + "\n", encoding="utf-8")
