shoal_library(shoal_node
  SOURCES
    channel_reader.cpp
    cluster_history.cpp
    cluster_node.cpp
    cluster_options.cpp
    former_members.cpp
    loopback_key.cpp
    member_view.cpp
    node_load.cpp
    seed_discovery.cpp
    shared_journal.cpp
  LINKS shoal_cluster shoal_config shoal_journal shoal_modules shoal_transport Threads::Threads)
target_link_libraries(shoal_node PRIVATE spdlog::spdlog)
