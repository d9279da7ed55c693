# A user's project, which e2e/install_test.sh builds against an installed Weir.
cmake_minimum_required(VERSION 3.25)
project(plugin CXX)
find_package(Weir REQUIRED)
add_library(plugin SHARED plugin.cpp)
weir_embed(plugin SQL)
weir_add_job(cpu_average cpu_average.cpp)
weir_add_functions(price_functions price_functions.cpp)
