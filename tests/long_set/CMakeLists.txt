# In the long set, a test of the fast set does up to twenty times the work, so it gets the timeout of a long test. Which set runs is known
# only when ctest starts. ctest reads the scripts of a folder before its tests, so this one must belong to a subfolder.
list(JOIN short_tests " " names)
file(CONFIGURE OUTPUT timeouts.cmake @ONLY CONTENT [[
if(DEFINED ENV{WEIR_TEST_LONG})
  set_tests_properties(@names@ PROPERTIES TIMEOUT @long_timeout@)
endif()
]])
set_property(DIRECTORY PROPERTY TEST_INCLUDE_FILES "${CMAKE_CURRENT_BINARY_DIR}/timeouts.cmake")
