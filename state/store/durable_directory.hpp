#pragma once
#include <weir/base/durable_file.hpp>  // has sync_directory
