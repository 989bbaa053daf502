"""An HTTP service for the module `http` to call. It records each request, and a test decides what it does."""

import collections
import http.server
import os
import ssl
import threading

HTTP_MODULE = os.path.join(os.environ.get("SHOAL_EXAMPLE_MODULES", ""), "http.so")

Request = collections.namedtuple("Request", "method path headers body")
Response = collections.namedtuple("Response", "status body headers", defaults=(b"", ()))
DROP = "drop"  # the connection is closed without a response
HANG = "hang"  # nothing is sent until the client has given up


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def serve(self):
        size = int(self.headers.get("Content-Length", 0))
        request = Request(self.command, self.path, self.headers, self.rfile.read(size))
        if len(request.body) < size:  # the client was killed
            self.close_connection = True
            return
        with self.server.lock:
            self.server.requests.append(request)
            self.server.clients.add(self.client_address)
            response = self.server.respond(request)
        if response in (DROP, HANG):
            self.close_connection = True
            if response == HANG:
                self.rfile.read()
            return
        self.send_response(response.status)
        for name, value in (*response.headers, ("Content-Length", len(response.body))):
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(response.body)

    do_GET = do_HEAD = do_POST = do_PUT = do_PATCH = do_DELETE = serve

    def log_message(self, *_):
        pass


class Service(http.server.ThreadingHTTPServer):
    """`respond(request)` returns a Response, DROP or HANG. `store` has a key and a certificate, as PEM."""

    request_queue_size = 256

    def __init__(self, respond, store=None):
        super().__init__(("127.0.0.1", 0), Handler)
        self.respond = respond
        self.lock = threading.Lock()
        self.requests = []
        self.clients = set()
        self.url = f"{'https' if store else 'http'}://127.0.0.1:{self.server_port}"
        if store:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(store)
            self.socket = context.wrap_socket(self.socket, server_side=True)
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def handle_error(self, *_):
        """Clients disconnect at any moment."""

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


def tables_of(endpoints, modules=()):
    """A host's tables for the modules, and for `http` with these endpoints, {name: settings}."""
    return {
        "modules": [{"path": path} for path in (*modules, HTTP_MODULE)],
        **{f"modules.config.endpoints.{name}": settings for name, settings in endpoints.items()},
        "types.http": {"local": True, "shards": 4},
    }
