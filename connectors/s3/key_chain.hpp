// Where the keys for S3 come from. The first of these that is set is taken, and one that fails is never passed over for the next:
//
//   1. instance_role               the instance metadata service
//   2. profile                     that profile
//   3. access_key                  the three Secrets; the usual access key counts only if its variable is set
//   4. AWS_PROFILE                 that profile
//   5. AWS_WEB_IDENTITY_TOKEN_FILE the role AWS_ROLE_ARN, from STS
//   6. the profile "default"       if it has keys or a role
//   7. AWS_CONTAINER_CREDENTIALS_* the container's agent
//
// Keys that expire are renewed five minutes before, or after half their time; while that fails, the old ones serve. Keys in files are
// replaced one file after the other, so that for a moment they may not fit together or be missing. That counts as passing for a minute
// once the server has accepted other keys. One thread at a time.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include <weir/s3/aws_roles.hpp>
#include <weir/s3/server.hpp>

namespace weir {

class S3KeyChain {
 public:
  using Clock = std::function<EventTime()>;

  /// Sends nothing yet. Without a clock it goes by the system's.
  S3KeyChain(S3Server options, AwsEnvironment environment, AwsRoles::Send send, Clock clock = {});

  const std::string& region() const { return region_; }
  /// For the next request. Throws as AwsRoles does, and PermanentFailure when there are none.
  AwsKeys keys();

  /// The server has accepted the last ones.
  void accepted();
  /// It has refused them: the next ones are looked up anew.
  void forget() { renew_at_ = EventTime::min(); }
  /// After that: whether the refusal may pass, since the keys are being replaced.
  bool may_be_changing() { return accepted_ != keys_ && is_within_rotation_timeout(); }

 private:
  /// Whether the Secrets are taken.
  bool has_secrets() const;
  std::string profile_name() const;
  std::string find_region() const;
  AwsKeys look_up() const;
  AwsKeys of_secrets() const;
  AwsKeys of_profile(const std::string& name, int depth) const;
  AwsKeys of_source(const std::string& source) const;
  bool is_within_rotation_timeout();

  const S3Server options_;
  const AwsEnvironment environment_;
  const Clock clock_;
  const std::string region_;
  const AwsRoles roles_;
  AwsKeys keys_;
  EventTime renew_at_ = EventTime::min();
  std::optional<AwsKeys> accepted_;
  std::optional<EventTime> failing_since_;
};

}  // namespace weir
