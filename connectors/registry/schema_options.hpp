// The options of avro(), protobuf() and json_schema(): where the schema registry is, how to log in, and which schema a sink writes by.
// Values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/connectors/secret.hpp>

namespace weir {

/// How a sink gets its schema and that schema's id.
enum class SchemaUse : std::uint8_t {
  Register,  // `schema`, or the one that follows from the records' type; it is registered unless the subject has it
  LookUp,    // the same schema, which the subject must have already
  Newest,    // the subject's newest schema when the sink starts, or its `version`; nothing is registered
};

/// A schema that another one uses.
struct SchemaReference {
  std::string name;  // Avro's full name of the type, Protobuf's file name, or the $ref of JSON Schema
  std::string subject;
  std::int32_t version = 1;
};

/// For a source: a field of the record that a message's schema lacks, and that is no std::optional.
enum class MissingFields : std::uint8_t {
  Refuse,
  Default,  // it keeps the value of its initialiser
};

/// For a sink: a field of the record that the schema lacks.
enum class ExtraFields : std::uint8_t { Refuse, Omit };

struct SchemaOptions {
  std::string registry = {};  // the URL of Confluent's API or one like it; several, with commas, are tried in turn
  std::string user = {};      // for HTTP's basic authentication
  Secret password = {};
  std::string authorities = {};  // PEM file for https; empty: those of the system
  std::string subject = {};      // {topic} in it stands for the topic; empty: {topic}-value, or {topic}-key
  std::string name = "Record";   // of a sink's record in its schema, with its namespace if it has one

  std::string schema = {};  // the text that a sink writes by; empty: it follows from the records' type
  std::vector<SchemaReference> references = {};
  SchemaUse use = SchemaUse::Register;
  std::optional<std::int32_t> version = {};  // with SchemaUse::Newest, in place of the newest
  ExtraFields extra_fields = ExtraFields::Refuse;
  MissingFields missing_fields = MissingFields::Refuse;
  /// A text field that holds the full name of the message's record, as "shop.Deposit". It is no field of the schema.
  std::string name_field = {};

  std::string certificate = {};  // PEM files by which this side shows who it is
  std::string key = {};
  Secret key_password = {};
  Secret token = {};                // a bearer token, which is read again for each request
  std::string token_endpoint = {};  // in its place: an OAuth provider's URL; `user` and `password` are then client id and secret
  std::string scope = {};
  std::map<std::string, std::string> headers = {};  // of every request to the registry
};

}  // namespace weir
