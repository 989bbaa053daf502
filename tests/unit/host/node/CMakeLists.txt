shoal_test(unit_host_node LABEL unit TIMEOUT 120
  SOURCES
    cluster_history_test.cpp
    cluster_options_test.cpp
    member_view_test.cpp
  THREADED
    cluster_node_test.cpp
    loopback_key_test.cpp
  LINKS shoal_node
)
