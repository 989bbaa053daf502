"""The Python module "archive". Each document replaces the previous one, whose checksum is then emitted."""

import zlib
from dataclasses import dataclass

import shoal


@dataclass
class Document:
    number: int
    text: str
    copies: int  # with many, the turn needs several log records


class Folder(shoal.Entity):
    content: str = ""

    @shoal.handler
    def document(self, ctx: shoal.Context, document: Document) -> None:
        ctx.emit("checksums", {"at": document.number, "value": zlib.crc32(self.content.encode())})
        self.content = document.text * document.copies
