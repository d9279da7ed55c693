// The source and sink of S3 in the job of the contract test.
#include <weir/s3/s3.hpp>

#include "contract/contract_job.hpp"

using weir::testing::ContractRow;

WEIR_JOB(s3_contract) {
  const weir::testing::ContractJob job(pipeline, options);
  weir::S3Server server{.bucket = job.place,
                        .endpoint = "http://" + job.address(),
                        .access_key = weir::Secret::file(options.get("key-file")),
                        .secret_key = job.password};
  std::erase(server.bucket, '_');
  if (job.reads())
    return job.read(weir::S3<ContractRow>{.server = server, .follow = weir::Follow::NewFiles, .look_every = weir::Duration(50)});
  job.write(weir::S3Files{.server = server, .roll_bytes = job.buffer_bytes, .roll_after = weir::Duration(80)});
}
