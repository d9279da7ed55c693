#include <weir/sql/setting_definitions.hpp>

#include <weir/encoding/ascii.hpp>
#include <weir/sql/location.hpp>

namespace weir::sql {

std::span<const SettingDefinition> setting_definitions() {
  constexpr std::string_view kIsolation = " READ COMMITTED UNCOMMITTED REPEATABLE SERIALIZABLE ";
  static constexpr SettingDefinition kSettings[] = {
      {"TimeZone", "UTC", "*", true},
      {"search_path", "public"},
      {"statement_timeout", "10s"},
      {"read", "checkpoint"},
      {"weir.dialect", "postgres", " POSTGRES LEGACY "},
      {"weir.list_materialized_as", "auto", " AUTO VIEWS TABLES "},
      {"weir.transactional_ddl", "off", " ON OFF "},
      {"transaction_isolation", "read committed", kIsolation},
      {"default_transaction_isolation", "read committed", kIsolation},

      // Weir supports one value of these.
      {"client_encoding", "UTF8", " UTF8 UTF 8 UNICODE SQL_ASCII ", true},
      {"DateStyle", "ISO, MDY", " ISO MDY DMY YMD ", true},
      {"IntervalStyle", "postgres", " POSTGRES ", true},
      {"standard_conforming_strings", "on", " ON TRUE ", true},
      {"bytea_output", "hex", " HEX "},

      // These have no effect.
      {"application_name", "", "*", true},
      {"client_min_messages", "notice"},
      {"default_transaction_deferrable", "off"},
      {"default_transaction_read_only", "on", "*", true},
      {"enable_nestloop", "on"},
      {"enable_seqscan", "on"},
      {"extra_float_digits", "1"},
      {"idle_in_transaction_session_timeout", "0"},
      {"jit", "off"},
      {"lock_timeout", "0"},
      {"max_parallel_workers_per_gather", "0"},
      {"row_security", "on"},
      {"synchronous_commit", "on"},
      {"transaction_deferrable", "off"},
      {"transaction_read_only", "on"},
      {"work_mem", "1GB"},

      // Clients choose their catalog queries by the version.
      {"server_version", "15.0", "", true},
      {"server_version_num", "150000", ""},
      {"server_encoding", "UTF8", "", true},
      {"integer_datetimes", "on", "", true},
      {"session_authorization", "", "", true},
      {"is_superuser", "off", "", true},
      {"block_size", "8192", ""},
      {"default_table_access_method", "heap", ""},
      {"lc_collate", "C.utf8", ""},
      {"lc_ctype", "C.utf8", ""},
      {"max_connections", "64", ""},
      {"max_identifier_length", "63", ""},
      {"max_index_keys", "32", ""},
      {"weir.session_id", "0", ""},
  };
  return kSettings;
}

const SettingDefinition* find_setting_definition(std::string_view name) {
  for (const SettingDefinition& setting : setting_definitions()) {
    if (equal_but_for_case(setting.name, name)) return &setting;
  }
  return nullptr;
}

std::map<std::string, std::string> setting_values(std::span<const PostgresAssignment> assigned) {
  std::map<std::string, std::string> values;
  for (const SettingDefinition& setting : setting_definitions()) values[ascii::lowercase(setting.name)] = setting.default_value;
  for (const PostgresAssignment& setting : assigned) values[setting.name] = setting.value.value_or("");
  return values;
}

}  // namespace weir::sql
