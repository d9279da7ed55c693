// All that a pipeline needs to read and write HDFS:
//
//   const HdfsServer server{.name_node = "http://localhost:9870", .user = "weir"};
//   pipeline.source("bids", Hdfs<Bid>{.server = server, .path = "/bids"})
//       .sink("copy", HdfsFiles{.server = server, .directory = "/copy"});
#pragma once

#include <weir/hdfs/server.hpp>
#include <weir/objects/object_sink.hpp>
#include <weir/objects/object_source.hpp>

namespace weir {

template <class T>
using Hdfs = ObjectSource<T, HdfsServer>;
using HdfsFiles = ObjectSink<HdfsServer>;

}  // namespace weir
