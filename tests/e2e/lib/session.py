"""A browser that is signed in to a node of http_node.py.  It follows no redirection, and its forms carry the session's proof."""
import urllib.parse

import urllib3


def multipart(fields):
    """Return the body of an upload, and its header.  The value of a file's field is a pair of its name and its content."""
    body, kind = urllib3.encode_multipart_formdata(fields)
    return body, {"Content-Type": kind}


class Session:
    def __init__(self, node, token, token_id=None):
        self.node, self.token, self.token_id = node, token, token_id
        self.sign_in()

    @classmethod
    def of_new_token(cls, node, role, *options):
        made = node.token(role, *options)
        return cls(node, made["token"], made["id"])

    def sign_in(self):
        self.cookie, self.proof = self.node.sign_in(self.token)

    def send(self, method, path, body=None, **headers):
        return self.node.send(method, path, body, Cookie=self.cookie, **headers)

    def get(self, path):
        return self.send("GET", path)

    def post(self, path, /, **fields):
        """A list gives its field several values."""
        return self.send("POST", path, urllib.parse.urlencode({"proof": self.proof, **fields}, doseq=True))

    def upload(self, path, content, /, **fields):
        return self.post_multipart(path, **fields, file=("upload", content))

    def post_multipart(self, path, /, **fields):
        body, header = multipart({"proof": self.proof, **fields})
        return self.send("POST", path, body, **header)
