"""The names of pyflink.table."""

from typing import Any, TypeVar

from weir._flink.api import exports
from weir._flink.common.job_client import CloseableIterator
from weir._flink.table import (
    catalog,
    config,
    csv_tables,
    environment,
    expression,
    expressions,
    functions,
    results,
    schema,
    table,
    types,
    window,
)
from weir._flink.table.statement_set import StatementSet
from weir._udf.context import FunctionContext
from weir._udf.flink_values import ListView, MapView, Row, RowKind


def _from(module: Any, names: str) -> dict[str, object]:
    return {name: getattr(module, name) for name in names.split()}


_FUNCTION_CLASSES = _from(functions, "ScalarFunction AsyncScalarFunction TableFunction AggregateFunction TableAggregateFunction")
_ENUMS = (
    "TimeIntervalUnit TimePointUnit JsonType JsonExistsOnError JsonValueOnEmptyOrError JsonQueryWrapper JsonQueryOnEmptyOrError JsonOnNull"
)
_EXPORTED = {  # by the package too
    "changelog_mode": exports(config.ChangelogMode),
    "data_view": exports(ListView, MapView),
    "environment_settings": exports(config.EnvironmentSettings),
    "explain_detail": exports(config.ExplainDetail),
    "result_kind": exports(results.ResultKind),
    "schema": exports(schema.Schema),
    "sinks": exports(csv_tables.CsvTableSink, csv_tables.WriteMode),
    "sources": exports(csv_tables.CsvTableSource),
    "sql_dialect": exports(config.SqlDialect),
    "statement_set": exports(StatementSet, TablePipeline=StatementSet),
    "table": _from(table, "Table GroupedTable GroupWindowedTable OverWindowedTable") | {"WindowGroupedTable": table.GroupedTable},
    "table_config": exports(config.TableConfig),
    "table_descriptor": exports(schema.TableDescriptor, schema.FormatDescriptor),
    "table_environment": exports(environment.TableEnvironment, environment.StreamTableEnvironment),
    "table_result": exports(results.TableResult, CloseableIterator),
    "table_schema": exports(schema.TableSchema),
}
_OTHERS = {
    "catalog": exports(catalog.Catalog, catalog.JdbcCatalog, catalog.CatalogDescriptor, schema.ResolvedSchema),
    "descriptors": {},
    "expression": _from(expression, f"Expression {_ENUMS}"),
    "expressions": exports(expressions),
    "expressions.unexported": exports(expressions.json),
    "types": exports(types.DataTypes, types.DataType, types.RowType, types.RowField, Row, RowKind, **types.CLASSES),
    "udf": _FUNCTION_CLASSES
    | _from(functions, "UserDefinedFunction ImperativeAggregateFunction udf udtf udaf udtaf")
    | exports(FunctionContext, T=TypeVar("T"), ACC=TypeVar("ACC")),
    "window": _from(window, "Tumble Session Slide Over GroupWindow OverWindow"),
}
_PACKAGE = {name: value for names in _EXPORTED.values() for name, value in names.items()}
MODULES = {f"pyflink.table.{module}": names for module, names in (_EXPORTED | _OTHERS).items()} | {
    "pyflink.table": _PACKAGE | _FUNCTION_CLASSES | exports(FunctionContext, types.DataTypes, expression.Expression, Row, RowKind)
}
_USE_DDL = "define the table with CREATE TABLE or a TableDescriptor"
ALTERNATIVES = {
    **dict.fromkeys(("descriptors", "sources", "sinks", "TableSource", "TableSink"), _USE_DDL),
    "BatchTableEnvironment": "call TableEnvironment.create(EnvironmentSettings.in_batch_mode())",
    "HiveCatalog": "use an Iceberg or JDBC catalog, or define the tables with CREATE TABLE",
    "catalog": "pass the statement, such as CREATE TABLE, to execute_sql()",
    "module": "define the functions with CREATE FUNCTION",
    "expressions": "call_sql() takes any expression of Weir's SQL",
    "UserDefinedType": "use a ROW, or pickle the value into BYTES",
}
