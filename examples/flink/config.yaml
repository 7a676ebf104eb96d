# Flink's settings for all processes and both back ends. demo.Backend adds those of high availability.
execution.target: remote
execution.attached: false
execution.checkpointing.interval: 1s

# Everything listens on loopback, at free ports.
jobmanager.bind-host: 127.0.0.1
jobmanager.rpc.address: 127.0.0.1
jobmanager.rpc.port: 0
high-availability.jobmanager.port: 0
rest.address: 127.0.0.1
rest.bind-address: 127.0.0.1
rest.bind-port: 0
taskmanager.bind-host: 127.0.0.1
taskmanager.host: 127.0.0.1

# Flink's start scripts would compute these.
taskmanager.cpu.cores: 1
taskmanager.memory.framework.heap.size: 128m
taskmanager.memory.framework.off-heap.size: 32m
taskmanager.memory.task.heap.size: 128m
taskmanager.memory.task.off-heap.size: 32m
taskmanager.memory.managed.size: 32m
taskmanager.memory.network.min: 32m
taskmanager.memory.network.max: 32m
taskmanager.memory.jvm-metaspace.size: 128m
taskmanager.memory.jvm-overhead.min: 32m
taskmanager.memory.jvm-overhead.max: 32m
