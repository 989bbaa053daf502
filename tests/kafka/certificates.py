"""Certificates of a test, by openssl: an authority, and a broker's certificate for 127.0.0.1 signed by it."""

import subprocess

DAYS = "2"
RSA = ("rsa:2048",)
# A TLS handshake costs a broker half as much with this key.
ECDSA = ("ec", "-pkeyopt", "ec_paramgen_curve:P-256")


def openssl(*arguments):
    done = subprocess.run(["openssl", *arguments], capture_output=True, text=True)
    if done.returncode != 0:
        raise RuntimeError(f"openssl {arguments[0]}: {done.stderr}")


def authority(folder, name):
    """Gives the path of the authority's certificate; its key is beside it."""
    key, certificate = folder / f"{name}.key", folder / f"{name}.pem"
    subject = f"/CN=shoal test {name}"
    new_key = ["-newkey", *RSA, "-nodes", "-keyout", str(key)]
    openssl("req", "-x509", *new_key, "-subj", subject, "-days", DAYS, "-out", str(certificate))
    return certificate


def issue(certificate, name, days=DAYS, key_type=RSA):
    """The PEM texts of a new key, and of its certificate for 127.0.0.1, signed by that authority."""
    endings = ("key", "csr", "pem", "ext")
    key, request, signed, extensions = (certificate.with_name(f"{name}.{ending}") for ending in endings)
    extensions.write_text("subjectAltName=IP:127.0.0.1\n", encoding="ascii")
    new_key = ["-newkey", *key_type, "-nodes", "-keyout", str(key)]
    openssl("req", *new_key, "-subj", "/CN=127.0.0.1", "-out", str(request))
    by = ["-CA", str(certificate), "-CAkey", str(certificate.with_suffix(".key")), "-CAcreateserial"]
    what = ["-in", str(request), "-extfile", str(extensions), "-days", days, "-out", str(signed)]
    openssl("x509", "-req", *by, *what)
    return key.read_text(encoding="ascii"), signed.read_text(encoding="ascii")


def broker_store(folder, certificate):
    """A key store in PEM: key and certificate of a broker, signed by the authority of that certificate."""
    store = folder / "store.pem"
    store.write_text("".join(issue(certificate, "broker", key_type=ECDSA)), encoding="ascii")
    return store
