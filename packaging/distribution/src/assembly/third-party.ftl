The libraries in lib/ and their licenses. Each jar is as its authors published it. SmallRye, MicroProfile Config, JBoss Logging,
Prometheus and its Micrometer registry are relocated into muster-broker-agent, and Netty, JCTools and grpc-netty into muster-netty.
Ratis is in muster-quorum-with-ratis, changed to refer to those libraries. The text of a license is in the jar, in licenses/,
or at the address that is named here. Where a library has several licenses, its authors say which one applies to what.
<#list dependencyMap as entry>
<#assign library = entry.getKey()/>

${library.groupId}:${library.artifactId}:${library.version}
<#list library.licenses as license>
    ${license.name!""} ${license.url!""}
</#list>
</#list>
