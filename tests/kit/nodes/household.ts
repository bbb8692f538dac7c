/** A laptop, a NAS and a phone in one home, a friend in another, and a mail relay. Needs `network`, `nat`, `mail` and `chromium`. */
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { launchChromiumAt } from '../browser/chromium.ts'
import { newNetworkPhone } from '../browser/network-phone.ts'
import { connectedToMail, mailMachine, until } from '../mail/nodes.ts'
import { mailAuthority, mailRelay } from '../mail/relay.ts'
import { type Host, newInternet } from '../network/internet.ts'
import { newContainer } from './container.ts'
import { type ProcessNode, userOn } from './process-node.ts'

/** A home with a NAS that has no container engine, and waits for a Compose file. */
export async function newHousehold(cleanup: AsyncDisposableStack) {
  const all = await newHome(cleanup)
  const nas = all.home.bridgedHost()
  const folder = join(all.laptop.machine.folder, 'nas')
  return {
    ...all,
    /** The NAS's address in the home network. */
    nasAddress: nas.outerAddress,
    server: cleanup.use(newContainer(nas, folder, (await mailAuthority()).pem, all.variables)),
  }
}

/** Ada's laptop and Bo are running, and in the circle “Bakers”. */
export async function newHome(cleanup: AsyncDisposableStack) {
  const internet = cleanup.use(newInternet())
  const relay = cleanup.use(await mailRelay({ host: internet.publicHost() }))
  const home = internet.home()
  const desk = home.host()
  // Nothing listens at the last two addresses.
  const variables = {
    VIVIM_DEFAULT_MAIL_RELAYS: relay.name,
    VIVIM_IPFS_BOOTSTRAP: `/ip4/${relay.ip}/tcp/4001/p2p/QmNnooDu7bfjPFoTZYxMNLWUQJyrVwtbZg5gBMjTezGAJN`,
    VIVIM_STUN_SERVERS: `${relay.ip}:3478`,
  }
  async function user(handle: string, host: Host): Promise<ProcessNode> {
    const machine = await mailMachine([relay], host)
    Object.assign(machine.environment, variables)
    const node = cleanup.use(await userOn(machine, handle, [], { mail: true, network: 'internet', deviceName: 'laptop' }))
    await connectedToMail(node, 1)
    return node
  }
  desk.blockIncoming()
  const [laptop, friend] = await Promise.all([user('ada', desk), user('bo', internet.home().host())])
  const { id: circle } = await laptop.call('circles.create', { name: 'Bakers' })
  await friend.call('invites.accept', { text: (await laptop.call('invites.create', { circle })).link })
  await until(async () => (await friend.call('circles.list', {})).items.length > 0)

  const { folder } = laptop.machine
  const browser = cleanup.use(await launchChromiumAt(folder, desk.place))
  const tabs = await browser.newContext({ locale: 'en' })
  async function openTab(url: string): Promise<Page> {
    const page = await tabs.newPage()
    await page.goto(url)
    return page
  }
  async function newPhone(options?: { remembers: boolean }) {
    const hand = home.host()
    return cleanup.use(await newNetworkPhone({ at: (_, line) => hand.place(line) }, options))
  }
  return {
    relay,
    home,
    laptop,
    friend,
    circle,
    /** Environment variables that replace the public servers. */
    variables,
    /** A folder on the NAS, which does not exist yet. */
    nasFolder: join(folder, 'apps', 'vivim'),
    newPhone,
    /** Opens a page in the laptop's browser. */
    openTab,
    signIn: async () =>
      openTab(`${(await laptop.call('status.get', {})).address}${(await laptop.call('links.create', {})).link}`),
  }
}
