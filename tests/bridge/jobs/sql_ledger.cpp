// Reads the table `sales` that --before defines, keeps state of every kind, and offers the same rows to --after as the table `seen`.
#include <weir/bridge/sql.hpp>
#include <weir/weir.hpp>

struct Sale {
  std::string shop;
  int qty = 0;
};
WEIR_RECORD(Sale, shop, qty);

/// A negative quantity erases its entry of the map, and 0 clears the value and the list.
struct Ledger {
  using Out = Sale;
  weir::Value<Sale> last;
  weir::List<int> history;
  weir::Map<std::string, int> counts;

  void open(weir::KeyedState& state) {
    last = state.value<Sale>("last");
    history = state.list<int>("history");
    counts = state.map<std::string, int>("counts");
  }
  void process(const Sale& sale, auto& context) {
    if (sale.qty < 0) {
      counts.erase(std::to_string(-sale.qty));
    } else if (sale.qty == 0) {
      last.clear();
      history.clear();
    } else {
      last.set(sale);
      history.add(sale.qty);
      counts.put(std::to_string(sale.qty), sale.qty);
    }
    context.emit(sale);
  }
};

WEIR_JOB(sql_ledger) {
  weir::Sql sql(pipeline);
  sql.execute(options.get("before"));
  const auto sales = sql.query<Sale>("input", "SELECT * FROM sales");
  sql.table("seen", sales.key_by([](const Sale& sale) { return std::pair(sale.shop, sale.shop.size() > 1); }).process("ledger", Ledger{}));
  sql.execute(options.get("after"));
}
