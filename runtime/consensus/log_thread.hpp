#pragma once
#include <weir/consensus/replicated_log.hpp>  // has the thread that drives the server
