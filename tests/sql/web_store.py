"""The program web_service.py as a server of the matrix test."""

import sys

import web_service
from nodes import free_port, is_open
from servers import Server, require


class WebStore(Server):
    def __init__(self):
        require("http")
        self.folder, self.port = self.make_folder(), free_port()
        self.launch([sys.executable, web_service.__file__, self.folder, str(self.port)], self.folder)

    def answers(self):
        return is_open(self.port)

    def options(self, path):
        return f"'connector' = 'http', 'url' = 'http://127.0.0.1:{self.port}/{path}'"

    def posted_rows(self, name):
        return [row for line in web_service.lines_of(self.folder / name) for row in line.decode().split("\t")[2:]]
