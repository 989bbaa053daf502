shoal_test(unit_cluster_transport LABEL unit
           THREADED admission_test.cpp allow_list_test.cpp backlog_test.cpp ended_connections_test.cpp
                    frame_test.cpp hello_test.cpp keys_test.cpp outbox_test.cpp security_test.cpp
                    session_test.cpp spin_test.cpp resolver_test.cpp shared_key_test.cpp
                    strange_listener_test.cpp transport_test.cpp warnings_test.cpp
           LINKS shoal_transport PkgConfig::CPPZMQ)
