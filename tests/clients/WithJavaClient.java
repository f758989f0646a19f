// Takes a domain through its life with a generated Java client, and patches each member alone. with_openapi_generator.py
// runs it.

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.FileInputStream;
import java.lang.reflect.Field;
import java.net.http.HttpClient;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.*;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.openapitools.client.ApiClient;
import org.openapitools.client.api.*;
import org.openapitools.client.model.*;

public class WithJavaClient {
    static final String NAME = "generated.test";
    static final String NS1 = "ns1." + NAME;
    static final String NS2 = "ns2." + NAME;
    static final String CODE = "Kq7.tR2_xW5+zD8m-Yb4/Nc9";
    static final ObjectMapper JSON = ApiClient.createDefaultObjectMapper();
    /** Such as `DomainPatch.glue`. */
    static final Set<String> PATCHED = new TreeSet<>();

    public static void main(String[] arguments) throws Exception {
        ApiClient alpha = connect("ALPHA_TOKEN");
        DomainsApi domains = new DomainsApi(alpha);
        createContact(alpha, "ada");
        createContact(alpha, "bob");

        NewDomain order = new NewDomain().name(NAME).years(2).registrant("ada")
            .contacts(new ContactRoles().admin(List.of("ada")).billing(List.of("ada")).tech(List.of("ada")))
            .nameServers(List.of(NS1, "ns.example.net")).glue(Map.of(NS1, List.of("192.0.2.1")))
            .dnssec(new Dnssec().ds(List.of(ds(1))));
        expect(true, domains.createDomain(order, true, null).getDryRun());
        DomainResult created = domains.createDomain(order, null, "order-1");
        expect(List.of(NS1), created.getSubordinateHosts());
        DomainResult renewed = domains.renewDomain(NAME, new Renewal().currentExpiry(created.getExpiresAt()), null, null, null);
        expect(created.getExpiresAt().getYear() + 1, renewed.getExpiresAt().getYear());

        patchContact(new ContactsApi(alpha));
        patchHost(new HostsApi(alpha));
        patchDomain(domains);
        for (Class<?> patch : List.of(ContactPatch.class, DomainPatch.class, HostPatch.class)) {
            for (Field constant : patch.getFields()) {
                String member = patch.getSimpleName() + "." + constant.get(null);
                expect(member, PATCHED.contains(member) ? member : "never patched");
            }
        }

        new SandboxApi(alpha).sandboxAge(new Ageing().name(NAME).days(70), null, null);
        transferDeleteAndRestore(domains, connect("BETA_TOKEN"));
        expect(true, domains.createDomain(order, null, "order-1").getRegistrar() == null);

        WebhookResult webhook = new WebhooksApi(alpha).createWebhook(new NewWebhook().url(System.getenv("WEBHOOK_URL")), null, null);
        expect(true, webhook.getSecret().startsWith("whsec_"));
    }

    static void createContact(ApiClient client, String id) throws Exception {
        NewContact contact = new NewContact().id(id).name("Ada Example").organization("Example").street(List.of("1 Quay"))
            .city("Delft").state("ZH").postalCode("2611").country("NL").email("ada@example.com").phone("+31.151234567")
            .fax("+31.151234568").kind("legal").identity(new Identity().kind("business").number("123"))
            .localized(new Address().name("Ада").street(List.of("Набережная 1")).city("Делфт").country("NL"))
            .disclose(new Disclosure().show(true).fields(List.of("name")));
        expect(id, new ContactsApi(client).createContact(contact, null, null).getId());
    }

    static void patchContact(ContactsApi api) throws Exception {
        Patcher<ContactPatch> contact = new Patcher<>(
            () -> api.getContact("ada", null, null), (patch, mask) -> api.updateContact("ada", null, null, null, mask, patch));
        contact.changes(new ContactPatch().statuses(List.of("clientDeleteProhibited")), "statuses");
        contact.changes(new ContactPatch().name("Ada Other"), "name");
        contact.changes(new ContactPatch().organization("Other"), "organization");
        contact.changes(new ContactPatch().street(List.of("2 Quay")), "street");
        contact.changes(new ContactPatch().city("Ede"), "city");
        contact.changes(new ContactPatch().state("GE"), "state");
        contact.changes(new ContactPatch().postalCode("6711"), "postal_code");
        contact.changes(new ContactPatch().country("BE"), "country");
        contact.changes(new ContactPatch().email("other@example.com"), "email");
        contact.changes(new ContactPatch().phone("+31.151234569"), "phone");
        contact.changes(new ContactPatch().fax("+31.151234560"), "fax");
        contact.changes(new ContactPatch().kind("sole"), "kind");
        contact.changes(new ContactPatch().localized(new AddressPatch().city("Эде")), "localized.city");
        contact.changes(new ContactPatch().identity(new IdentityPatch().number("456")), "identity.number");
        contact.changes(new ContactPatch().disclose(new DisclosurePatch().show(false)), "disclose.show");
        contact.changes(new ContactPatch().authInfo(CODE));
        contact.changes(new ContactPatch().evidence(List.of()));
        // This client can't send `null`, so it removes a member with a mask.
        contact.changes("fax", new ContactPatch(), "fax");
    }

    static void patchHost(HostsApi api) throws Exception {
        String[] name = {NS1};
        Patcher<HostPatch> host = new Patcher<>(
            () -> api.getHost(name[0], null), (patch, mask) -> name[0] = api.updateHost(name[0], null, null, null, mask, patch).getName());
        host.changes(new HostPatch().statuses(List.of("clientDeleteProhibited")), "statuses");
        host.changes(new HostPatch().addresses(List.of("192.0.2.2")), "addresses");
        host.changes(new HostPatch().name(NS2), "name", "unicode_name");
        host.changes(new HostPatch().statuses(List.of()), "statuses");
    }

    static void patchDomain(DomainsApi api) throws Exception {
        Patcher<DomainPatch> domain = new Patcher<>(
            () -> api.getDomain(NAME, null, null, null), (patch, mask) -> api.updateDomain(NAME, null, null, null, mask, patch));
        domain.changes(new DomainPatch().statuses(List.of("clientRenewProhibited")), "statuses");
        domain.changes(new DomainPatch().registrant("bob"), "registrant");
        domain.changes(new DomainPatch().contacts(new ContactRoles().admin(List.of("bob"))), "contacts.admin");
        domain.changes(new DomainPatch().contacts(new ContactRoles().billing(List.of())), "contacts.billing");
        domain.changes(new DomainPatch().contacts(new ContactRoles().tech(List.of("bob"))), "contacts.tech");
        domain.changes(new DomainPatch().dnssec(new DnssecPatch().ds(List.of(ds(2)))), "dnssec.ds");
        domain.changes(new DomainPatch().nameServers(List.of("ns.example.org", NS2)), "name_servers");
        domain.changes(new DomainPatch().glue(Map.of(NS2, List.of("192.0.2.2"))));
        domain.changes(new DomainPatch().authInfo(CODE));
        domain.changes(new DomainPatch().statuses(List.of()), "statuses");
    }

    static void transferDeleteAndRestore(DomainsApi losing, ApiClient beta) throws Exception {
        DomainsApi gaining = new DomainsApi(beta);
        losing.updateDomain(NAME, null, null, null, null, new DomainPatch().authInfo(CODE));
        DomainTransferRequest request = new DomainTransferRequest().authInfo(CODE);
        expect("pending", gaining.requestDomainTransfer(NAME, null, null, null, request).getStatus());
        expect("clientApproved", losing.approveDomainTransfer(NAME, null, null, null).getStatus());

        gaining.updateDomain(NAME, null, null, null, "name_servers", new DomainPatch());
        new HostsApi(beta).deleteHost(NS2, null, null, null);
        expect(false, gaining.deleteDomain(NAME, null, null, null).getDryRun());
        DomainResult restored = gaining.restoreDomain(NAME, null, null, null, new Restore());
        expect("pendingRestore", restored.getGracePeriods().get(0).getStatus());
        OffsetDateTime at = restored.getUpdatedAt();
        RestoreReport report = new RestoreReport().dataBefore("a").dataAfter("a").deletedAt(at).restoredAt(at)
            .reason("Registrant error").statements(List.of("True."));
        expect(List.of("inactive"), gaining.restoreDomain(NAME, null, null, null, new Restore().report(report)).getStatuses());
    }

    interface Update<P> {
        void send(P patch, String mask) throws Exception;
    }

    record Patcher<P>(Callable<Object> get, Update<P> update) {
        void changes(P patch, String... expected) throws Exception {
            changes(null, patch, expected);
        }

        /** Sends a patch, and checks that exactly these members have changed. */
        void changes(String mask, P patch, String... expected) throws Exception {
            Map<String, JsonNode> before = leaves(get.call());
            update.send(patch, mask);
            Map<String, JsonNode> after = leaves(get.call());

            Set<String> changed = new TreeSet<>(before.keySet());
            changed.addAll(after.keySet());
            changed.removeIf(path -> path.startsWith("updated_") || Objects.equals(before.get(path), after.get(path)));
            expect(new TreeSet<>(List.of(expected)), changed);
            JSON.valueToTree(patch).fieldNames().forEachRemaining(name -> PATCHED.add(patch.getClass().getSimpleName() + "." + name));
        }
    }

    /** The values of an object and of its inner objects, by their paths. */
    static Map<String, JsonNode> leaves(Object object) {
        Map<String, JsonNode> all = new TreeMap<>();
        JSON.valueToTree(object).fields().forEachRemaining(member -> {
            if (member.getValue().isObject()) {
                leaves(member.getValue()).forEach((path, value) -> all.put(member.getKey() + "." + path, value));
            } else {
                all.put(member.getKey(), member.getValue());
            }
        });
        return all;
    }

    static DsRecord ds(int keyTag) {
        return new DsRecord().keyTag(keyTag).algorithm(13).digestType(2).digest("AB".repeat(32));
    }

    static void expect(Object expected, Object found) {
        if (!expected.equals(found)) {
            throw new AssertionError("expected " + expected + ", found " + found);
        }
    }

    /** The registrar also gets money. */
    static ApiClient connect(String tokenVariable) throws Exception {
        KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
        authorities.load(null, null);
        try (FileInputStream file = new FileInputStream(System.getenv("AUTHORITY"))) {
            authorities.setCertificateEntry("registry", CertificateFactory.getInstance("X.509").generateCertificate(file));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authorities);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);

        HttpClient.Builder http = HttpClient.newBuilder().sslContext(tls).proxy(HttpClient.Builder.NO_PROXY);
        ApiClient client = new ApiClient(http, JSON, System.getenv("API_URL")).setReadTimeout(Duration.ofSeconds(90));
        client.setRequestInterceptor(request -> request.header("Authorization", "Bearer " + System.getenv(tokenVariable)));
        new SandboxApi(client).sandboxBalance(new Amount().amount("1000.00").currency("EUR"), null, null);
        return client;
    }
}
