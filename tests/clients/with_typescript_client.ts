// Takes a domain through its life with a generated TypeScript client, and patches each member alone.
// with_openapi_generator.py runs it.

import * as api from "./client";

declare const process: { env: Record<string, string>; exit(status: number): never };

const name = "generated.test";
const ns1 = `ns1.${name}`;
const ns2 = `ns2.${name}`;
const authInfo = "Kq7.tR2_xW5+zD8m-Yb4/Nc9";

/** For each member of a patch: its value, and what that changes. A member without a case doesn't compile. */
type Cases<P> = { [Member in keyof P]-?: [P[Member], ...string[]] };

function expect(expected: unknown, found: unknown): void {
    if (JSON.stringify(expected) !== JSON.stringify(found)) {
        throw new Error(`expected ${JSON.stringify(expected)}, found ${JSON.stringify(found)}`);
    }
}

/** The values of an object and of its inner objects, each as its path and its JSON. */
function leaves(value: unknown, path = ""): [string, string][] {
    if (value?.constructor !== Object) {
        return [[path.slice(1), JSON.stringify(value)]];
    }
    return Object.entries(value as object).flatMap(([member, inner]) => leaves(inner, `${path}.${member}`));
}

async function changes(get: () => Promise<object>, update: () => Promise<unknown>, expected: string[]): Promise<void> {
    const before = new Map(leaves(await get()));
    await update();
    const after = new Map(leaves(await get()));
    const paths = [...new Set([...before.keys(), ...after.keys()])];
    expect(expected, paths.filter((path) => !path.startsWith("updated") && before.get(path) !== after.get(path)));
}

async function patchEach<P>(get: () => Promise<object>, update: (patch: P) => Promise<unknown>, cases: Cases<P>): Promise<void> {
    for (const [member, [value, ...expected]] of Object.entries<[unknown, ...string[]]>(cases)) {
        await changes(get, () => update({ [member]: value } as P), expected);
    }
}

function ds(keyTag: number): api.DsRecord[] {
    return [{ keyTag, algorithm: 13, digestType: 2, digest: "AB".repeat(32) }];
}

/** The registrar also gets money. */
async function connect(accessToken: string): Promise<api.Configuration> {
    const configuration = new api.Configuration({ basePath: process.env.API_URL, accessToken });
    await new api.SandboxApi(configuration).sandboxBalance({ amount: { amount: "1000.00", currency: "EUR" } });
    return configuration;
}

async function createContact(contacts: api.ContactsApi, id: string): Promise<void> {
    const newContact: api.NewContact = {
        id, name: "Ada Example", organization: "Example", street: ["1 Quay"], city: "Delft", state: "ZH", postalCode: "2611",
        country: "NL", email: "ada@example.com", phone: "+31.151234567", fax: "+31.151234568", kind: "legal",
        identity: { kind: "business", number: "123" },
        localized: { name: "Ада", street: ["Набережная 1"], city: "Делфт", country: "NL" },
        disclose: { show: true, fields: ["name"] },
    };
    expect(id, (await contacts.createContact({ newContact })).id);
}

async function patchContact(contacts: api.ContactsApi): Promise<void> {
    const get = () => contacts.getContact({ id: "ada" });
    await patchEach<api.ContactPatch>(get, (contactPatch) => contacts.updateContact({ id: "ada", contactPatch }), {
        statuses: [["clientDeleteProhibited"], "statuses"],
        name: ["Ada Other", "name"],
        organization: [null, "organization"],
        street: [["2 Quay"], "street"],
        city: ["Ede", "city"],
        state: ["GE", "state"],
        postalCode: ["6711", "postalCode"],
        country: ["BE", "country"],
        email: ["other@example.com", "email"],
        phone: ["+31.151234569", "phone"],
        fax: ["+31.151234560", "fax"],
        kind: ["sole", "kind"],
        localized: [{ city: "Эде" }, "localized.city"],
        identity: [{ number: "456" }, "identity.number"],
        disclose: [{ show: false }, "disclose.show"],
        authInfo: [authInfo],
        evidence: [[]],
    });

    // As a client would that sends `null` for all that it didn't set.
    const contactPatch = { phone: "+31.151234561", street: null, fax: null, localized: null, statuses: null };
    await changes(get, () => contacts.updateContact({ id: "ada", updateMask: "phone", contactPatch }), ["phone"]);
}

async function patchHost(hosts: api.HostsApi): Promise<void> {
    let current = ns1;
    const update = async (hostPatch: api.HostPatch) => {
        current = (await hosts.updateHost({ name: current, hostPatch })).name!;
    };
    await patchEach<api.HostPatch>(() => hosts.getHost({ name: current }), update, {
        statuses: [["clientDeleteProhibited"], "statuses"],
        addresses: [["192.0.2.2"], "addresses"],
        name: [ns2, "name", "unicodeName"],
    });
    await update({ statuses: [] });
}

async function patchDomain(domains: api.DomainsApi): Promise<void> {
    const update = (domainPatch: api.DomainPatch) => domains.updateDomain({ name, domainPatch });
    await patchEach<api.DomainPatch>(() => domains.getDomain({ name }), update, {
        statuses: [["clientRenewProhibited"], "statuses"],
        registrant: ["bob", "registrant"],
        contacts: [{ tech: ["bob"] }, "contacts.tech"],
        dnssec: [{ ds: ds(2) }, "dnssec.ds"],
        nameServers: [["ns.example.org", ns2], "nameServers"],
        glue: [{ [ns2]: ["192.0.2.2"] }],
        authInfo: [authInfo],
    });
    await update({ statuses: [] });
}

async function transferDeleteAndRestore(losing: api.DomainsApi, beta: api.Configuration): Promise<void> {
    const gaining = new api.DomainsApi(beta);
    await losing.updateDomain({ name, domainPatch: { authInfo } });
    expect("pending", (await gaining.requestDomainTransfer({ name, domainTransferRequest: { authInfo } })).status);
    expect("clientApproved", (await losing.approveDomainTransfer({ name })).status);

    await gaining.updateDomain({ name, domainPatch: { nameServers: null } });
    await new api.HostsApi(beta).deleteHost({ name: ns2 });
    expect(false, (await gaining.deleteDomain({ name })).dryRun);
    const restored = await gaining.restoreDomain({ name, restore: {} });
    expect("pendingRestore", restored.gracePeriods![0].status);
    const at = restored.updatedAt!;
    const report = { dataBefore: "a", dataAfter: "a", deletedAt: at, restoredAt: at, reason: "Registrant error", statements: ["True."] };
    expect(["inactive"], (await gaining.restoreDomain({ name, restore: { report } })).statuses);
}

async function main(): Promise<void> {
    const alpha = await connect(process.env.ALPHA_TOKEN);
    const domains = new api.DomainsApi(alpha);
    const contacts = new api.ContactsApi(alpha);
    await createContact(contacts, "ada");
    await createContact(contacts, "bob");

    const newDomain: api.NewDomain = {
        name, years: 2, registrant: "ada", contacts: { admin: ["ada"], billing: ["ada"], tech: ["ada"] },
        nameServers: [ns1, "ns.example.net"], glue: { [ns1]: ["192.0.2.1"] }, dnssec: { ds: ds(1) },
    };
    expect(true, (await domains.createDomain({ newDomain, dryRun: true })).dryRun);
    const created = await domains.createDomain({ newDomain, idempotencyKey: "order-1" });
    expect([ns1], created.subordinateHosts);
    const renewed = await domains.renewDomain({ name, renewal: { currentExpiry: created.expiresAt! } });
    expect(created.expiresAt!.getUTCFullYear() + 1, renewed.expiresAt!.getUTCFullYear());

    await patchContact(contacts);
    await patchHost(new api.HostsApi(alpha));
    await patchDomain(domains);

    await new api.SandboxApi(alpha).sandboxAge({ ageing: { name, days: 70 } });
    await transferDeleteAndRestore(domains, await connect(process.env.BETA_TOKEN));
    expect(undefined, (await domains.createDomain({ newDomain, idempotencyKey: "order-1" })).registrar);

    const webhook = await new api.WebhooksApi(alpha).createWebhook({ newWebhook: { url: process.env.WEBHOOK_URL } });
    expect(true, webhook.secret!.startsWith("whsec_"));
}

main().catch(async (error) => {
    console.error(error instanceof api.ResponseError ? await error.response.text() : "", error);
    process.exit(1);
});
