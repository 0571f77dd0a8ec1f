import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MAX_QC_BYTES } from '#chain/encoding/sizes.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import type { Body, Brief, TreeFrame } from './frames.ts';
import { CertificateReferences, type ReferenceOutcome } from './references.ts';

const CERTIFICATE = new Uint8Array(2_000).fill(9);
const MESSAGE = Uint8Array.of(1, 2, ...CERTIFICATE, 3);

function setUp() {
  const clock = new VirtualClock();
  const sent: TreeFrame[] = [];
  const delivered: Uint8Array[] = [];
  const outcomes: ReferenceOutcome[] = [];
  const references = new CertificateReferences({
    clock,
    send: (_, frame) => sent.push(frame),
    deliver: (_, message) => delivered.push(message),
    count: (outcome) => outcomes.push(outcome),
  });
  return { clock, sent, delivered, outcomes, references };
}

function setUpSender() {
  const sender = setUp();
  assert.ok(sender.references.send(['peer'], MESSAGE, CERTIFICATE));
  return { sender, brief: sender.sent.pop() as Brief };
}

describe('certificates by reference', () => {
  it('restore the original bytes, whether the certificate was verified before or just after', () => {
    const { brief } = setUpSender();
    const { references, delivered, outcomes, clock } = setUp();
    references.onBrief('sender', brief);
    references.onVerified(CERTIFICATE);
    references.onBrief('sender', brief);
    assert.equal(brief.rest.length, 3);
    assert.deepEqual([delivered, outcomes, clock.next()], [[MESSAGE, MESSAGE], ['awaited', 'known'], undefined]);
  });

  it('take no body that is larger than any certificate', () => {
    const { brief } = setUpSender();
    const { references, delivered } = setUp();
    references.onBrief('sender', brief);
    references.onBody('sender', { kind: 'body', id: brief.id, body: new Uint8Array(MAX_QC_BYTES + 1) });
    assert.equal(delivered.length, 0);
  });

  it('request an unknown certificate after 100 ms. It is served once, and only to a receiver of the message', () => {
    const { sender, brief } = setUpSender();
    const { references, delivered, sent, clock } = setUp();
    references.onVerified(CERTIFICATE);
    for (let count = 0; count < 64; count++) references.onVerified(Uint8Array.of(count));
    references.onBrief('sender', brief);
    clock.step();
    assert.deepEqual([clock.now(), sent], [100, [{ kind: 'want', id: brief.id }]]);
    for (const peer of ['other', 'peer', 'peer']) sender.references.onWant(peer, brief.id);
    assert.equal(sender.sent.length, 1);
    assert.ok(references.onBody('sender', sender.sent[0] as Body));
    assert.deepEqual(delivered, [MESSAGE]);
  });

  it("leave one peer's body to the tree, even if another peer has referred to its id", () => {
    const { brief } = setUpSender();
    const { references, delivered } = setUp();
    references.onBrief('faulty', brief);
    assert.ok(!references.onBody('parent', { kind: 'body', id: brief.id, body: CERTIFICATE }));
    assert.deepEqual(delivered, []);
  });

  it('keep two waiting messages per peer, until it disconnects', () => {
    const { brief } = setUpSender();
    const { references, delivered, outcomes } = setUp();
    for (let count = 0; count < 100; count++) for (const peer of ['a', 'b']) references.onBrief(peer, brief);
    references.onDisconnected('b');
    references.onVerified(CERTIFICATE);
    assert.deepEqual([delivered.length, outcomes.filter((one) => one === 'dropped').length], [2, 198]);
  });

  it('are not used for a short certificate, one that is not in the message, or a long remainder', () => {
    const { references, sent } = setUp();
    assert.ok(!references.send(['peer'], MESSAGE, CERTIFICATE.subarray(0, 1_000)));
    assert.ok(!references.send(['peer'], MESSAGE, new Uint8Array(2_000)));
    assert.ok(!references.send(['peer'], new Uint8Array(9_000).fill(9), CERTIFICATE));
    assert.deepEqual(sent, []);
  });
});
