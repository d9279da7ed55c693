# Script: writes FILE, a source that includes the SOURCES by their paths from ROOT. See WeirGroups.cmake.
#
# With TESTS a source that has test cases is included inside a namespace of its own, after everything that any of them includes. Sources that
# open one of Weir's or a library's namespaces cannot be, and come last.
cmake_minimum_required(VERSION 3.25)

set(headers "")
set(enclosed "")
set(plain "")
foreach(source IN LISTS SOURCES)
  cmake_path(RELATIVE_PATH source BASE_DIRECTORY "${ROOT}" OUTPUT_VARIABLE path)
  file(STRINGS "${source}" cases REGEX "^TEST_CASE")
  file(STRINGS "${source}" opened REGEX "^(namespace (weir|std|doctest|rc|caf)|CAF_ALLOW|extern \"C\")")
  if(NOT TESTS OR NOT cases OR opened)
    string(APPEND plain "#include \"${path}\"\n")
    continue()
  endif()
  file(STRINGS "${source}" includes REGEX "^#include")
  list(TRANSFORM includes REPLACE " *//.*" "")
  list(APPEND headers ${includes})
  cmake_path(GET source STEM name)
  string(APPEND enclosed "namespace in_${name} {\n#include \"${path}\"\n}\n")
endforeach()
list(REMOVE_DUPLICATES headers)
list(TRANSFORM headers APPEND "\n")
list(JOIN headers "" headers)
file(CONFIGURE OUTPUT "${FILE}" CONTENT "${headers}${enclosed}${plain}" @ONLY)
