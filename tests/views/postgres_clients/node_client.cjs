// usage: node node_client.cjs URL
// Queries the view `orders` with node-postgres, which sends all parameters as text without a type.
const { Client } = require("pg");

const CONDITIONS = [
  ["shop = ANY($1)", ["Cork", 'a "b", \\c']],
  ["qty <> ALL($1)", [4, 5]],
  ["tags @> $1", ["b c"]],
  ["qty >= $1", 4.5],
  ["price = $1", 12.555],
  ["paid = $1", true],
  ["$1 OR paid", false],
  ["ts > $1", new Date("2026-03-01T12:00:00Z")],
  ["sent > $1", new Date("2026-03-01T12:00:00Z")],
  ["sent > '2026-03-02'::timestamptz - $1::interval", "5 hours 30 minutes"],
  ["($1::text IS NULL OR shop = $1)", null],
];

async function main() {
  const client = new Client(process.argv[2]);
  await client.connect();
  const show = (query) => client.query(query).then((result) => console.log(JSON.stringify(result.rows)), (error) => console.log(error.code));
  await show("SELECT matviewname FROM pg_matviews WHERE schemaname = current_schema() ORDER BY 1");
  await show("SELECT *, ts - d AS since, json_build_object('shop', shop, 'tags', tags) FROM orders ORDER BY id");
  await show({ text: "SELECT qty, shop, paid FROM orders WHERE id < $1 ORDER BY id", values: [3], binary: true });
  for (const [condition, value] of CONDITIONS) {
    await show({ name: condition, text: `SELECT id FROM orders WHERE ${condition} ORDER BY id LIMIT $2`, values: [value, 3] });
  }
  await client.end();
}

main();
