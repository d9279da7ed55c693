#pragma once
#include <weir/consensus/raft_server.hpp>  // libraft itself is private to the layer
