// The source and sink of HDFS in the job of the contract test.
#include <weir/hdfs/hdfs.hpp>

#include "contract/contract_job.hpp"

using weir::testing::ContractRow;

WEIR_JOB(hdfs_contract) {
  const weir::testing::ContractJob job(pipeline, options);
  const weir::HdfsServer server{.name_node = "http://" + job.address(), .user = "weir"};
  const std::string folder = "/" + job.place;
  if (job.reads())
    return job.read(
        weir::Hdfs<ContractRow>{.server = server, .path = folder, .follow = weir::Follow::NewFiles, .look_every = weir::Duration(100)});
  // The relay stands only before the NameNode. Small parts make the server slower than the job.
  job.write(weir::HdfsFiles{.server = server, .directory = folder, .roll_bytes = 200'000, .roll_after = weir::Duration(80)});
}
