#include <weir/sql/server_call.hpp>

#include <algorithm>
#include <utility>

#include <weir/encoding/ascii.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/simplify.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/graph_builder.hpp>
#include <weir/sql/option_fingerprints.hpp>

namespace weir::sql {
namespace {

class ServerCallRelation final : public Relation {
 public:
  ServerCallRelation(const RelationPtr& input, ServerCall call, const Location& location)
      : Relation({input}, properties_of(*input, call), location), call_(std::move(call)) {}

  std::string identity() const override {
    std::string text = call_.name + ";" + identity_of({call_.argument, call_.lookup.key.front(), call_.lookup.top_k});
    for (const auto& [key, value] : call_.table.connected.spec().options.all()) {
      if (!rows::is_secret_option(key, value)) text.append(";").append(key).append(rows::text_literal(value));
    }
    for (const Expression& result : call_.results) text.append(";").append(rows::identity_of(result));
    return text + (call_.join == rows::JoinType::Left ? ";left" : "");
  }
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override {
    const std::string call =
        call_.name + identity_of({call_.lookup.key.front(), call_.lookup.top_k, static_cast<std::uint32_t>(call_.join)});
    Fingerprint rule = hash_join(hash_bytes(call), plan.of(input()).columns[call_.argument]);
    if (plan.is_exact()) rule = hash_join(rule, option_fingerprints(call_.table.connected.spec()).both());
    RelationFingerprint made = plan.per_row(*this, rule, first_columns(input().width()));
    made.columns.resize(input().width());
    for (const Expression& result : call_.results) made.columns.push_back(hash_join(made.base, hash_bytes(rows::identity_of(result))));
    return made;
  }

  std::vector<ColumnList> needs(const ColumnList& wanted) const override { return {with_input_columns({call_.argument}, wanted)}; }

  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override {
    const RelationPtr& below = inputs.front().relation;
    ColumnList mapping = inputs.front().mapping;
    mapping.resize(width(), kNoColumn);
    ColumnList kept;
    for (const std::uint32_t column : wanted) {
      if (column < input().width()) continue;
      mapping[column] = static_cast<std::uint32_t>(below->width() + kept.size());
      kept.push_back(static_cast<std::uint32_t>(column - input().width()));
    }
    ServerCall call = call_;
    call.argument = mapping[call_.argument];
    call.results = items_at(call_.results, kept);
    call.names = items_at(call_.names, kept);
    return {std::make_shared<ServerCallRelation>(below, std::move(call), location()), std::move(mapping)};
  }

  std::vector<InputFilter> filters_below(const Expression& conjunct) const override {
    ColumnList read;
    add_columns(read, conjunct);
    if (std::ranges::any_of(read, [&](std::uint32_t column) { return column >= input().width(); })) return {};
    return {{0, conjunct}};
  }

  Description describe() const override {
    Description description{call_.name + " of " + input().text_of(ColumnList{call_.argument})};
    description.depends_on(Dependency::Kind::ProcessingTime, call_.name + ", which calls an external system");
    return description;
  }

  RowStream build(GraphBuilder& builder) const override {
    ColumnList read;
    for (const Expression& result : call_.results) add_columns(read, result);
    read = as_set(std::move(read));
    Expressions results;
    rows::Fields fields;
    for (const Expression& result : call_.results) {
      results.push_back(rows::renumber(result, inverse_mapping(read, call_.lookup.columns.size())));
      fields.push_back({call_.names[fields.size()], result.type()});
    }
    const RowStream stream = builder.stream_of(input());
    const rows::RowTypePtr type = row_type();
    const Expression always = rows::boolean_of(true);
    ServerLookupSpec spec{.key_values = {input().column(call_.argument)},
                          .server = lookup_of(read),
                          .table = {always, std::move(results), rows::make_row_type(std::move(fields))},
                          .limits = call_.limits};
    spec.join = {call_.join, {{{stream.type, {}}, {spec.table.output, {}}}}, {}, always, first_columns(width()), type};
    return builder.add({.name = builder.state_name(describe().text),
                        .make = server_lookup(std::move(spec)),
                        .inputs = {forwarded(stream)},
                        .type = type,
                        .starts_task = true});
  }

 private:
  static Properties properties_of(const Relation& input, const ServerCall& call) {
    Properties properties = input.properties();
    properties.unique_keys.clear();
    for (std::size_t i = 0; i < call.results.size(); ++i) {
      const rows::DataType& type = call.results[i].type();
      properties.columns.push_back({call.names[i], call.join == rows::JoinType::Left ? type.or_null() : type,
                                    call.table.connected.spec().name + "." + call.names[i]});
    }
    return properties;
  }

  rows::LookupFactory lookup_of(const ColumnList& read) const {
    rows::LookupPlan lookup = call_.lookup;
    lookup.columns = items_at(lookup.columns, read);
    try {
      return call_.table.connected.lookup(lookup);
    } catch (const rows::TableError& error) {
      call_.table.fail(error, location());
    }
  }

  ServerCall call_;
};

}  // namespace

RelationPtr call_server(const RelationPtr& input, ServerCall call, const Location& location) {
  input->require_append_only(call.name, location);
  return std::make_shared<ServerCallRelation>(input, std::move(call), location);
}

std::map<std::string, std::string> runtime_config_of(const FunctionCall& call) {
  const std::optional<Expression> given = call.constant("config");
  if (!given) return {};
  const Location& location = call.required("config").location;
  const auto is_text = [](const rows::Field& field) { return field.type.is_text(); };
  if (given->is_null() || given->type().id != rows::TypeId::Map || !std::ranges::all_of(given->type().element().fields, is_text))
    throw SqlError(location, "'config' takes a map of strings, as in MAP['timeout', '30 s']");
  const std::vector<std::string> known = {"async", "max-concurrent-operations", "output-mode", "timeout"};
  const Expression map = rows::simplify(*given);
  std::map<std::string, std::string> config;
  for (const rows::Datum& entry : map.value().parts()) {
    if (std::ranges::any_of(entry.parts(), &rows::Datum::is_null)) throw SqlError(location, "'config' must not contain NULL");
    const std::string key(ascii::trimmed(entry.parts().front().text().view()));
    if (std::ranges::count(known, key) == 0) throw SqlError(location, "'config' has no key '" + key + "'" + did_you_mean(key, known));
    config[key] = ascii::trimmed(entry.parts().back().text().view());
  }
  return config;
}

}  // namespace weir::sql
