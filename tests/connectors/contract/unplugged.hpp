// For the fast set, where a server takes too long to start again: its network goes away in place of a crash. The long set crashes it.
#pragma once

#include "contract/contract.hpp"

namespace weir::testing {

class Unplugged final : public ContractServer {
 public:
  explicit Unplugged(ContractServer& server) : server_(server) {}

  void kill() override { relay().close(); }
  void start() override { relay().open(); }

  Relay& relay() override { return server_.relay(); }
  void create(const std::string& place) override { server_.create(place); }
  void put(const std::string& place, const std::vector<ContractRow>& rows) override { server_.put(place, rows); }
  std::vector<ContractRow> get(const std::string& place) override { return server_.get(place); }
  bool fill(const std::string& place) override { return server_.fill(place); }
  void make_room(const std::string& place) override { server_.make_room(place); }
  void refuse_long_texts(const std::string& place) override { server_.refuse_long_texts(place); }
  bool put_bad_row(const std::string& place) override { return server_.put_bad_row(place); }
  bool replace(const std::string& place) override { return server_.replace(place); }

 private:
  ContractServer& server_;
};

}  // namespace weir::testing
