"""The destinations of the background jobs."""

import http.server
import os
import socketserver
import subprocess
import threading
from typing import Any

from .report import count, counts

HOST = "127.0.0.1"


class Web(http.server.BaseHTTPRequestHandler):
    """The receiver of webhooks, ICANN's reporting interface, and an abuse feed."""

    def answer(self, what: str, body: str) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        count(what)
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def do_POST(self) -> None:
        self.answer("webhooks", "")

    def do_PUT(self) -> None:
        self.answer("reports to ICANN", '<response xmlns="urn:ietf:params:xml:ns:iirdea-1.0">'
                    '<result code="1000"><msg>Accepted</msg></result></response>')

    def do_GET(self) -> None:
        self.answer("feed readings", f"https://moved-{counts['feed readings']}.test/login\n")

    def log_message(self, format: str, *args: Any) -> None:
        pass


class Mail(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        self.wfile.write(b"220 mock\r\n")
        for line in self.rfile:
            if line.startswith(b"DATA"):
                self.wfile.write(b"354 go on\r\n")
                if b".\r\n" in self.rfile:
                    count("mails")
            self.wfile.write(b"221 bye\r\n" if line.startswith(b"QUIT") else b"250 ok\r\n")


class Sftp(socketserver.BaseRequestHandler):
    def handle(self) -> None:
        sshd = ["/usr/sbin/sshd", "-i", "-f", os.path.abspath("sshd_config")]
        subprocess.run(sshd, stdin=self.request, stdout=self.request, stderr=subprocess.DEVNULL, check=False)


class Mock(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self, handler: type[socketserver.BaseRequestHandler], port: int = 0) -> None:
        super().__init__((HOST, port), handler)
        self.port = self.socket.getsockname()[1]
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, request: Any, client_address: Any) -> None:
        """A drill cuts connections."""
