package io.muster.spring;

import io.muster.Candidacy;
import io.muster.Muster;
import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.BeanInitializationException;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.config.ConsumerEndpointFactoryBean;
import org.springframework.integration.config.SourcePollingChannelAdapterFactoryBean;
import org.springframework.integration.endpoint.AbstractEndpoint;
import org.springframework.integration.endpoint.AbstractPollingEndpoint;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.integration.leader.event.LeaderEventPublisher;

/** A leader role of Spring Integration on the election of its name. Each poll of its endpoints is a guarded action. Thread-safe. */
final class LeaderRole implements Context, Workload {
    private final String role;
    private final ApplicationContext context;
    private final ObjectProvider<Muster> member;
    private final LeaderEventPublisher events;
    private final MethodInterceptor guard = this::poll;
    private @Nullable Candidacy candidacy;
    private volatile @Nullable Ownership ownership;

    private LeaderRole(String role, ApplicationContext context, ObjectProvider<Muster> member) {
        this.role = role;
        this.context = context;
        this.member = member;
        this.events = new DefaultLeaderEventPublisher(context);
    }

    static List<LeaderRole> allOf(List<String> roles, ApplicationContext context, ObjectProvider<Muster> member) {
        return roles.stream().map(role -> new LeaderRole(role, context, member)).toList();
    }

    /** An annotation may give an endpoint its role after its creation. */
    void guardEndpoints() {
        context.getBeansOfType(AbstractEndpoint.class, false, true).values().forEach(this::guardEndpoint);
    }

    /** An endpoint that started with the context would run on every node. Does nothing for any other bean. */
    void guardEndpoint(Object bean) {
        if (productOf(bean) instanceof AbstractEndpoint endpoint && role.equals(endpoint.getRole())) {
            endpoint.setAutoStartup(false);
            if (endpoint instanceof AbstractPollingEndpoint polling) {
                guardPolls(polling);
            }
        }
    }

    private static @Nullable Object productOf(Object bean) {
        if (!(bean instanceof SourcePollingChannelAdapterFactoryBean || bean instanceof ConsumerEndpointFactoryBean)) {
            return bean;
        }
        try {
            return ((FactoryBean<?>) bean).getObject();
        } catch (Exception e) {
            throw new BeanInitializationException("Cannot get the endpoint of " + bean, e);
        }
    }

    /** The guard goes first, so that it covers the commit of a transactional poll. The chain has no getter. */
    private void guardPolls(AbstractPollingEndpoint endpoint) {
        List<Advice> chain = new ArrayList<>(List.of(guard));
        if (new DirectFieldAccessor(endpoint).getPropertyValue("adviceChain") instanceof List<?> own) {
            own.stream().filter(advice -> advice != guard).forEach(advice -> chain.add((Advice) advice));
        }
        endpoint.setAdviceChain(chain);
    }

    /** A refused poll finds no message, and has not touched its source. */
    private @Nullable Object poll(MethodInvocation poll) throws Throwable {
        Ownership owned = ownership;
        if (owned == null) {
            return null;
        }
        Ownership.Hold hold;
        try {
            hold = owned.hold();
        } catch (NotOwnerException e) {
            return null;
        }
        try (hold) {
            return poll.proceed();
        }
    }

    synchronized void enter() {
        candidacy = member.getObject().enter(role, this);
    }

    @Override
    public void lead(Ownership granted) {
        ownership = granted;
        events.publishOnGranted(this, this, role);
    }

    @Override
    public void release(Ownership ended, Duration timeLeft) {
        events.publishOnRevoked(this, this, role);
    }

    @Override
    public boolean isLeader() {
        Ownership owned = ownership;
        return owned != null && owned.isValid();
    }

    @Override
    public synchronized void yield() {
        if (candidacy != null && isLeader()) {
            candidacy.close();
            enter();
        }
    }

    @Override
    public String getRole() {
        return role;
    }
}
