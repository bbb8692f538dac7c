/** SSH reverse forwarding with the installed OpenSSH client, and so with the user's keys, agent and known hosts. */
import type { TunnelProvider } from '../../ports/tunnel.ts'
import { runProgram } from './program.ts'

const PROXY_PORT = 8080
const OPTIONS = [
  'BatchMode=yes',
  'ExitOnForwardFailure=yes',
  'ConnectTimeout=15',
  // Notices a dead connection within 30 seconds, for example after sleep.
  'ServerAliveInterval=10',
  'ServerAliveCountMax=3',
  // A shared connection would keep the forwarding after this process ends.
  'ControlPath=none',
  'ForwardAgent=no',
  'PermitLocalCommand=no',
]

export const sshProvider: TunnelProvider = ({ settings, endpoint, signal, connected }) => {
  const { target = '', url = '', remotePort, tls } = settings
  const { origin, port } = new URL(url)
  const remote = tls === 'node' ? `*:${remotePort ?? (port || 443)}` : `localhost:${remotePort ?? PROXY_PORT}`
  const local = `127.0.0.1:${endpoint.port}`
  return runProgram(
    {
      name: 'ssh',
      args: ['-N', '-v', ...OPTIONS.flatMap((option) => ['-o', option]), '-R', `${remote}:${local}`, '--', target],
      install: 'Install the OpenSSH client, for example with “apt install openssh-client”.',
      onLine(line) {
        if (line.includes('remote forward success') && line.includes(local)) connected(origin)
        return !/^(debug\d|OpenSSH_|Authenticated to|Transferred:|Bytes per second)/.test(line)
      },
      advice: (line) =>
        line.includes('forwarding failed')
          ? 'The port is in use on the server, or this user may not open it. Choose another with --remote-port.'
          : `Make sure that “ssh ${target}” works in a terminal without asking anything.`,
    },
    signal,
  )
}
