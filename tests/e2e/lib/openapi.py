"""Compares answers with the description of the calls (node/app/web/openapi.h)."""
import copy
import datetime

import jsonschema

formats = jsonschema.FormatChecker(formats=())


@formats.checks("date-time", raises=ValueError)
def is_time(text):
    return not isinstance(text, str) or datetime.datetime.fromisoformat(text).tzinfo is not None


def schemas_in(value):
    if isinstance(value, dict):
        yield value
    for v in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
        yield from schemas_in(v)


class Description:
    def __init__(self, document):
        self.document, self.strict = document, copy.deepcopy(document)
        for schema in schemas_in(self.strict["components"]["schemas"]):
            if isinstance(schema.get("properties"), dict) and schema.get("type") == "object":
                schema["additionalProperties"] = False  # new members may come, but they are described

    def silent(self):
        """Members without a description."""
        return [name for schema in schemas_in([self.document["components"]["schemas"], self.document["paths"]])
                if isinstance(schema.get("properties"), dict) and schema.get("type") == "object"
                for name, member in schema["properties"].items() if not member.get("description")]

    def wrong(self, schema, answer):
        """What an answer has that the description does not, or otherwise."""
        whole = dict(self.strict, **(schema if isinstance(schema, dict) else {"$ref": "#/components/schemas/" + schema}))
        return [f"{e.json_path}: {e.message[:200]}" for e in jsonschema.Draft202012Validator(whole, format_checker=formats).iter_errors(answer)]
