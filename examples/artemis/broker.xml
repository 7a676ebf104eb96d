<!-- The config of every broker. demo.Pair fills in the values in braces. -->
<configuration xmlns="urn:activemq">
  <core xmlns="urn:activemq:core">
    <bindings-directory>{directory}/bindings</bindings-directory>
    <journal-directory>{directory}/journal</journal-directory>
    <large-messages-directory>{directory}/large-messages</large-messages-directory>
    <paging-directory>{directory}/paging</paging-directory>
    <journal-type>NIO</journal-type>
    <journal-file-size>2M</journal-file-size>
    <max-disk-usage>-1</max-disk-usage>
    <security-enabled>false</security-enabled>
    <jmx-management-enabled>false</jmx-management-enabled>
    <connection-ttl-check-interval>500</connection-ttl-check-interval>

    <acceptors>
      <acceptor name="all">tcp://{listener}</acceptor>
    </acceptors>
    <connectors>
      <connector name="self">tcp://{self}</connector>
      <connector name="peer">tcp://{peer}</connector>
    </connectors>
    <cluster-connections>
      <cluster-connection name="pair">
        <connector-ref>self</connector-ref>
        <!-- The backup tries for the lock only when this connection has failed. Artemis's default TTL is a minute. -->
        <check-period>500</check-period>
        <connection-ttl>3000</connection-ttl>
        <retry-interval>100</retry-interval>
        <call-timeout>5000</call-timeout>
        <message-load-balancing>OFF</message-load-balancing>
        <static-connectors>
          <connector-ref>peer</connector-ref>
        </static-connectors>
      </cluster-connection>
    </cluster-connections>

    <ha-policy>
      <replication>
        <{role}>
          <manager>
            <class-name>{manager}</class-name>
            <properties>{properties}</properties>
          </manager>
          {options}
        </{role}>
      </replication>
    </ha-policy>

    <addresses>
      <address name="orders">
        <multicast>
          <queue name="orders"/>
        </multicast>
      </address>
    </addresses>
  </core>
</configuration>
