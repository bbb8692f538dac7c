/**
 * Imitations of `tailscale` and `cloudflared` on a test internet. They print what the real programs print, and carry the traffic
 * through OpenSSH to Caddy on a public host, so an address works only while the home's connection does.
 */
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Host, Internet } from './internet.ts'
import { publicWeb } from './public-web.ts'

export const TAILSCALE_ADDRESS = 'https://laptop.tail0000.ts.net'

/** Visiting a sign-in or consent link creates the file that the imitation waits for. */
const LOGIN_SERVER = `require('http').createServer(({ url }, response) => {
  const file = url.startsWith('/a/') ? 'signed-in' : url.startsWith('/f/') && 'allowed'
  if (file) require('fs').writeFileSync(process.argv[1] + '/' + file, '')
  response.setHeader('content-type', 'text/html').end('<title>Tailscale</title><h1>Success</h1>')
}).listen(8080, '127.0.0.1')`

const scripts = {
  tailscale: `
wait_for() { until [ -e "$state/$1" ]; do sleep 0.2; done; }
if [ "$1" = up ]; then
  [ -e "$state/signed-in" ] || printf '\\nTo authenticate, visit:\\n\\n\\thttps://login.tailscale.com/a/0123456789\\n\\n' >&2
  wait_for signed-in
  exit 0
fi
[ -e "$state/signed-in" ] || { echo 'Logged out.' >&2; exit 1; }
[ -e "$state/allowed" ] || printf '\\nFunnel is not enabled on your tailnet.\\nTo enable, visit:\\n\\n         https://login.tailscale.com/f/funnel?node=n0\\n'
wait_for allowed
forward "$2" "printf 'Available on the internet:\\n\\n${TAILSCALE_ADDRESS}/\\n'"`,
  cloudflared: `
while [ "$1" != --url ]; do shift; done
echo "INF |  https://test-words-$$.trycloudflare.com  |"
forward "$2" 'echo INF Registered tunnel connection connIndex=0'`,
}

/** `folder` gets the programs and their state. Neither is installed at first, and Tailscale is signed out. */
export async function hostedTunnels(internet: Internet, folder: string) {
  const [edge, login] = [internet.publicHost(), internet.publicHost()]
  const web = await publicWeb(internet, { 'ts.net': edge, 'trycloudflare.com': edge, 'login.tailscale.com': login })
  const [bin, state] = [join(folder, 'bin'), join(folder, 'state')]
  for (const path of [bin, state]) await mkdir(path, { recursive: true })
  const ssh = join(await web.sshdOn(edge), 'ssh')
  login.start([process.execPath, '-e', LOGIN_SERVER, state])
  for (const host of [edge, login]) await web.proxyOn(host, 8080)
  const prelude = `#!/bin/sh
state='${state}'
forward() {
  exec ${ssh} -N -o ExitOnForwardFailure=yes -o ConnectTimeout=5 -o PermitLocalCommand=yes -o "LocalCommand=sh $(announce "$2")" \\
    -R "127.0.0.1:8080:\${1#http://}" root@${edge.address}
}
announce() { printf '%s\\n' "$1" > "$state/announce"; echo "$state/announce"; }`
  return {
    web,
    install: (name: keyof typeof scripts) => writeFile(join(bin, name), `${prelude}${scripts[name]}\n`, { mode: 0o755 }),
    uninstall: (name: keyof typeof scripts) => rm(join(bin, name), { force: true }),
    signOut: () => rm(join(state, 'signed-in'), { force: true }),
    /** The same host, with DNS and with the installed programs on its PATH. */
    equipped(host: Host): Host {
      const connected = web.connected(host)
      return { ...connected, place: (line) => connected.place(['sh', '-c', 'PATH="$0:$PATH" exec "$@"', bin, ...line]) }
    },
    [Symbol.asyncDispose]: web[Symbol.asyncDispose],
  }
}
