# The pure parts of the transport on connections in memory.
shoal_test(sim_sessions LABEL sim COMPUTES SOURCES session_world.cpp session_world_test.cpp
           LINKS shoal_transport)
