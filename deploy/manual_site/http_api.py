"""The reference of the HTTP API, from its OpenAPI description."""

import json
from collections.abc import Iterator
from typing import Any

from manual_site.blocks import code, joined, sentence, table
from manual_site.program import weir


def type_of(schema: Any) -> str:
    if "$ref" in schema:
        name = schema["$ref"].rpartition("/")[2]
        return f"[{name}](#{name.lower()})"
    if "allOf" in schema:
        return type_of(schema["allOf"][0])
    if "enum" in schema:
        return ", ".join(code(str(value)) for value in schema["enum"])
    if "items" in schema:
        return f"array of {type_of(schema['items'])}"
    if isinstance(values := schema.get("additionalProperties"), dict):
        return f"map of {type_of(values)}"
    return str(schema.get("type", "any"))


def body_of(message: Any) -> str:
    content = message.get("content", {})
    return ", ".join(type_of(body["schema"]) if kind == "application/json" else code(kind) for kind, body in content.items())


def route(method: str, path: str, operation: Any, components: Any) -> Iterator[str]:
    def resolved(item: Any) -> Any:
        return components[item["$ref"].split("/")[2]][item["$ref"].split("/")[3]] if "$ref" in item else item

    yield f"### {method.upper()} {path}"
    yield sentence(operation["summary"])
    if "requestBody" in operation:
        yield f"Request body: {body_of(operation['requestBody'])}."
    parameters = map(resolved, operation.get("parameters", []))
    yield table(
        ["Parameter", "In", "Type", "Description"],
        [[code(each["name"]), each["in"], type_of(each["schema"]), sentence(each.get("description", ""))] for each in parameters],
    )
    responses = operation["responses"].items()
    yield table(["Status", "Body", "Meaning"], [response_row(status, each) for status, each in responses if "$ref" not in each])
    if errors := [status for status, each in responses if "$ref" in each]:
        yield f"[Common errors](#common-errors): {', '.join(errors)}."


def response_row(status: str, response: Any) -> list[str]:
    return [status, body_of(response), sentence(response["description"])]


def json_object(name: str, schema: Any) -> Iterator[str]:
    yield f"### {name}"
    yield sentence(schema.get("description", ""))
    yield table(
        ["Field", "Type", "Description"],
        [
            [
                code(field),
                type_of(each) + ("" if field in schema.get("required", []) else ", optional"),
                sentence(each.get("description", "")),
            ]
            for field, each in schema.get("properties", {}).items()
        ],
    )


def routes_and_objects() -> str:
    api = json.loads(weir("node", "--print-api"))
    components = api["components"]
    operations = [(method, path, operation) for path, methods in api["paths"].items() for method, operation in methods.items()]
    errors = {
        (status, response["$ref"].rpartition("/")[2])
        for _, _, operation in operations
        for status, response in operation["responses"].items()
        if "$ref" in response
    }
    return joined(
        [
            "## Routes",
            *(block for method, path, operation in operations for block in route(method, path, operation, components)),
            "## Common errors",
            table(["Status", "Body", "Meaning"], [response_row(status, components["responses"][name]) for status, name in sorted(errors)]),
            "## JSON objects",
            *(block for name, schema in sorted(components["schemas"].items()) for block in json_object(name, schema)),
        ]
    )
