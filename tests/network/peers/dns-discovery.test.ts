import { spawn } from 'node:child_process'
import { expect, it } from 'vitest'
import { txtLookup } from '../../../node-core/adapters/web/dns.ts'
import { freePort } from '../../../resources/cluster/service.ts'
import { longPoll } from '../../kit/nodes/paired-nodes.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { requires } from '../../kit/requires.ts'
import { echo, withMessaging } from '../../kit/social/messaging.ts'

it('resolves a domain name to an account through the domain’s DNS TXT record, served by dnsmasq', async (context) => {
  await requires(context, 'dnsmasq')
  await using bob = await socialNode({ handle: 'bob' }).then(withMessaging)
  const port = await freePort()
  using _dnsmasq = spawn(
    '/usr/sbin/dnsmasq',
    [
      ...['--no-daemon', '--conf-file=/dev/null', '--no-resolv', '--no-hosts', '--local=/example/'],
      ...['--bind-interfaces', '--listen-address=127.0.0.1', `--port=${port}`],
      // The comma splits the record into two strings.
      `--txt-record=_vivim_pds.bob.example,did=${bob.did};p,ds=${bob.url}`,
      '--txt-record=_vivim_pds.bob.example,unrelated',
    ],
    { stdio: 'ignore' },
  )
  const txt = txtLookup([`127.0.0.1:${port}`])
  await expect.poll(() => txt('_vivim_pds.bob.example'), longPoll).toHaveLength(2)

  await using alice = await socialNode({ handle: 'alice', outbound: { txt } }).then(withMessaging)
  expect(await alice.resolve('bob.example')).toEqual({ id: bob.did })
  expect(await alice.delivery.request(alice.did, bob.did, echo, 'found')).toBe('found')
  await expect(alice.resolve('nobody.example')).rejects.toMatchObject({ code: 'not-found' })
  expect(await alice.resolve('bob@bob.example')).toEqual({ id: bob.did, handle: bob.address })
})
