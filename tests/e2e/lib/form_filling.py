"""Fills in and sends the forms of a page as a browser would, with every hidden field."""
import html
import html.parser
import re
import urllib.parse

from session import multipart


class Form:
    """`fields` are the pairs that a browser would send, `boxes` those of its check boxes, and `buttons` those that a click adds.
    `labels` has each button's pair, or None if it has no name, with its action and its words.  `files` names the fields for files."""

    def __init__(self, session, attributes):
        self.session, self.action, self.is_multipart = session, attributes.get("action"), "multipart" in attributes.get("enctype", "")
        self.fields, self.boxes, self.buttons, self.labels, self.files = [], [], [], [], []

    def __getitem__(self, name):
        return next(value for key, value in self.fields if key == name)

    def fill(self, **typed):
        """Set fields, or press a button.  A list gives several values, and bytes are a file."""
        self.fields = [pair for pair in self.fields if pair[0] not in typed]
        self.fields += [[name, one] for name, value in typed.items() for one in (value if isinstance(value, list) else [value])]
        return self

    def retype(self, old, new):
        """Replace the text in a box of a clinic's report."""
        next(pair for pair in self.fields if pair == ["text", old])[1] = new
        return self

    def press(self, name):
        return self.fill(**{name: dict(self.buttons)[name]})

    def clicks(self):
        """The pair, the action and the words of each button.  A form without one is sent by a script, or by Enter."""
        return [(pair, action or self.action, words) for pair, action, words in self.labels] or [(None, self.action, "")]

    def click(self):
        """Those of the button that was pressed, or else of the first one without a name."""
        pressed = [n for n, (pair, _, _) in enumerate(self.labels) if pair in self.fields]
        return self.clicks()[(pressed or [n for n, (pair, _, _) in enumerate(self.labels) if pair is None] or [0])[0]]

    def send(self):
        body, header = urllib.parse.urlencode([tuple(pair) for pair in self.fields]), {}
        if self.is_multipart:
            body, header = multipart([(name, ("table", value) if isinstance(value, bytes) else value) for name, value in self.fields])
        return Page(self.session, self.session.send("POST", self.action, body, **header))


class Page(html.parser.HTMLParser):
    """The page at a path, or the one to which a reply leads.  A session with a list `pages` keeps them all."""

    def __init__(self, session, reply):
        super().__init__()
        self.path = reply if isinstance(reply, str) else None
        reply = session.get(reply) if isinstance(reply, str) else reply
        while reply.status == 303:
            reply = session.get(reply.headers["Location"])
        self.session, self.status, self.html = session, reply.status, reply.text
        self.text = " ".join(html.unescape(re.sub(r"<(select|nav|datalist)\b.*?</\1>|<[^>]*>", " ", self.html, flags=re.S)).split())
        self.forms, self.current, self.open, self.label = {}, None, None, None
        for tag in re.findall(r"<form\b[^>]*\bid=(\w+)", self.html):  # A button may stand before its form.
            self.forms[tag] = Form(session, {})
        self.feed(self.html)
        getattr(session, "pages", []).append(self)

    def handle_starttag(self, tag, pairs):
        given = {name: value or "" for name, value in pairs}
        form, pair = self.forms.get(given.get("form"), self.current), [given.get("name"), given.get("value", "")]
        if tag == "button" and form is not None and given.get("type") != "button":
            self.label = [None if pair[0] is None else pair, given.get("formaction"), ""]
            form.labels.append(self.label)
        if tag == "form":
            self.current, key = Form(self.session, given), given.get("id", len(self.forms))
            if key in self.forms:
                self.current.buttons, self.current.labels = self.forms[key].buttons, self.forms[key].labels
            self.forms[key] = self.current
        elif tag == "option" and self.open is not None and ("selected" in given or self.open[1] is None):
            self.open[1] = pair[1]
        elif form is None or pair[0] is None:
            pass
        elif given.get("type") == "file":
            form.files.append(pair[0])
        elif tag == "button":
            form.buttons.append(pair)
        elif given.get("type") in ("checkbox", "radio"):
            form.boxes.append(pair)
            form.fields += [pair] * ("checked" in given)
        elif tag in ("input", "select", "textarea"):
            form.fields.append(pair)
            self.open = None if tag == "input" else pair
            pair[1] = None if tag == "select" else pair[1]

    def handle_data(self, data):
        if self.label is not None:
            self.label[2] += data
        if self.open is not None and self.lasttag == "textarea":
            self.open[1] += data

    def handle_endtag(self, tag):
        self.label = None if tag == "button" else self.label
        self.current = None if tag == "form" else self.current
        self.open = None if tag in ("select", "textarea") else self.open

    def form(self, action, having=""):
        """The first form whose action begins so, and which has a control with this name or value."""
        found = [form for form in self.forms.values() if (form.action or "").startswith(action)
                 and (not having or any(having in pair for pair in form.fields + form.boxes + form.buttons))]
        assert found, (action, having, self.text)
        return found[0]

    def commands(self):
        """The commands and options that the page shows, with their context.  Signing offline needs a shell."""
        text = re.sub("huren charter sign (FILE --key KEYFILE|文件 --key 密钥文件)", "", self.text)
        return re.findall(r".{0,60}(?:huren [a-z-]|(?<![A-Za-z0-9-])--[a-z]).{0,40}", text)

    def links(self, pattern):
        return list(dict.fromkeys(re.findall(rf'href="?({pattern})[" >]', self.html)))
