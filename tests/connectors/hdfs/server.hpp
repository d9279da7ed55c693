// A real NameNode and DataNode on loopback, and plain requests of WebHDFS as another client. A place is a folder.
#pragma once

#include <algorithm>

#include <weir/http_client/http_client.hpp>

#include "contract/object_server.hpp"
#include "contract/server_process.hpp"
#include "support/build_paths.hpp"

namespace weir::testing {

class TestHdfs final : public ObjectContractServer {
 public:
  static TestHdfs& shared() {
    static TestHdfs running;
    return running;
  }
  static ContractTerms terms() { return {.job = "hdfs_contract"}; }

  std::string name_node() const { return "http://" + loopback(port_); }

  Relay& relay() override { return relay_; }
  void kill() override {
    name_node_.kill();
    data_node_.kill();
  }
  void start() override {
    name_node_.start([&] { return is_open(port_); });
    data_node_.start([&] { return ask("PUT", "ready", "CREATE&overwrite=true", "yes").empty(); });
  }
  void create(const std::string& place) override { ask("PUT", place, "MKDIRS"); }
  void put_object(const std::string& place, const std::string& name, const std::string& bytes) override {
    const std::string path = place + "/" + name;
    ask("PUT", path + "._COPYING_", "CREATE", bytes);
    ask("PUT", path + "._COPYING_", "RENAME&renameoptions=OVERWRITE&destination=/" + percent_encoded(path));
  }
  void append(const std::string& path, const std::string& bytes) { ask("POST", path, "APPEND", bytes); }
  std::string get_object(const std::string& place, const std::string& name) override { return ask("GET", place + "/" + name, "OPEN"); }
  void remove_object(const std::string& place, const std::string& name) override { ask("DELETE", place + "/" + name, "DELETE"); }
  std::vector<std::string> visible_names(const std::string& place) override {
    const std::string listing = ask("GET", place, "LISTSTATUS");
    const std::vector<std::string> entries = texts_in(listing, R"("pathSuffix":")", '"');
    const std::vector<std::string> types = texts_in(listing, R"("type":")", '"');
    std::vector<std::string> names;
    for (std::size_t i = 0; i < entries.size(); ++i) {
      if (entries[i].starts_with('.')) continue;
      if (types[i] == "FILE") names.push_back(entries[i]);
      else
        for (const std::string& name : visible_names(place + "/" + entries[i])) names.push_back(entries[i] + "/" + name);
    }
    return names;
  }
  bool fill(const std::string& place) override { return ask("PUT", place, "SETQUOTA&storagespacequota=1").empty(); }
  void make_room(const std::string& place) override { ask("PUT", place, "SETQUOTA&storagespacequota=-1"); }

 private:
  TestHdfs() {
    const std::map<std::string, std::string> settings{{"fs.defaultFS", "hdfs://" + loopback(new_port())},
                                                      {"hadoop.tmp.dir", folder_ / "data"},
                                                      {"dfs.namenode.http-address", loopback(port_)},
                                                      {"dfs.datanode.address", loopback(new_port())},
                                                      {"dfs.datanode.http.address", loopback(new_port())},
                                                      {"dfs.datanode.ipc.address", loopback(new_port())},
                                                      {"dfs.datanode.hostname", "127.0.0.1"},
                                                      {"dfs.replication", "1"},
                                                      {"dfs.blocksize", "8m"},
                                                      {"dfs.namenode.safemode.extension", "0"}};
    std::string xml;
    for (const auto& [name, value] : settings) xml += "<property><name>" + name + "</name><value>" + value + "</value></property>";
    for (const char* file : {"core-site.xml", "hdfs-site.xml"}) folder_.write(file, "<configuration>" + xml + "</configuration>");
    std::vector<std::string> format = java("namenode.NameNode");
    format.emplace_back("-format");
    output_of(format);
    start();
  }

  std::vector<std::string> java(const std::string& server) const {
    return {"HADOOP_USER_NAME=weir",
            "java",
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Djava.io.tmpdir=" + folder_ / "",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
            "-cp",
            folder_ / "" + ":" + jars_ + "/*",
            "org.apache.hadoop.hdfs.server." + server};
  }

  std::string ask(const char* method, const std::string& path, const std::string& operation, std::string_view body = {}) {
    StoreAnswer answer =
        http_.send({method, name_node() + "/webhdfs/v1/" + percent_encoded(path, "/") + "?user.name=weir&op=" + operation});
    if (answer.status == 307) answer = http_.send({method, answer.location, {"Content-Type: application/octet-stream"}, body});
    if (answer.status / 100 != 2) throw Failure("HDFS answers " + answer.body);
    return std::move(answer.body);
  }

  const std::string jars_ = output_of({"bash", source_dir() + "/tests/connectors/hdfs/server_jars.sh"});
  ServerFolder folder_;
  std::uint16_t port_ = new_port();
  Relay relay_{port_};
  StopSignal never_;
  StoreHttpClient http_{"HDFS", "", never_};
  ServerProcess name_node_{java("namenode.NameNode"), folder_ / "name-node"};
  ServerProcess data_node_{java("datanode.DataNode"), folder_ / "data-node"};
};

}  // namespace weir::testing
