// A shared library with a job inside. The format of its sink is a module of the installation.
#include <weir/bridge/sql.hpp>
#include <weir/embedding/embedding.hpp>

extern "C" void write_numbers() {
  const weir::Inlet<int> numbers;
  const auto job = weir::Admin::start("plugin", [&](weir::Pipeline& pipeline, const weir::Options&) {
    weir::Sql sql(pipeline);
    sql.table("pushed", pipeline.source("inlet", numbers));
    sql.execute(
        "CREATE TABLE t WITH ('connector' = 'filesystem', 'path' = 'numbers', 'format' = 'avro') AS SELECT 2 * f0 AS n FROM pushed");
  });
  numbers.push(21);
  numbers.close();
  job->wait();
}
