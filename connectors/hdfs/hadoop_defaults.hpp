// A path such as hdfs:///logs names no NameNode. Flink takes it from Hadoop's configuration, and so does Weir.
#pragma once

#include <string>

namespace weir {

/// Returns the host of fs.defaultFS in core-site.xml, which HADOOP_CONF_DIR or HADOOP_HOME locates. Throws PermanentFailure.
std::string default_name_node();

}  // namespace weir
