import type { tunnel } from '../../../../node-core/contract/api/tunnel.ts'
import type { Output } from '../../../../node-core/contract/method.ts'
import { useText } from '../../../app/language/language.tsx'
import buttons from '../../../components/button.module.css'
import { CodeLine } from '../../../components/command.tsx'
import css from '../../../components/social/social.module.css'

export type Programs = Output<(typeof tunnel)['tunnel.programs']>

export const programNames = { tailscale: 'Tailscale', cloudflared: 'cloudflared' } as const

const CLOUDFLARED = 'https://github.com/cloudflare/cloudflared/releases/latest'
const sources: Record<keyof typeof programNames, Record<Programs['system'], { page: string; command?: string }>> = {
  tailscale: {
    windows: { page: 'https://tailscale.com/download/windows' },
    macos: { page: 'https://tailscale.com/download/mac' },
    linux: { page: 'https://tailscale.com/download/linux' },
  },
  cloudflared: {
    windows: { page: CLOUDFLARED, command: 'winget install --id Cloudflare.cloudflared' },
    macos: { page: CLOUDFLARED, command: 'brew install cloudflared' },
    linux: { page: CLOUDFLARED },
  },
}

/** A link to another site that looks like a button. */
export const OutsideButton = ({ href, children }: { href: string; children: string }) => (
  <div>
    <a href={href} target="_blank" rel="noopener noreferrer" className={`${buttons['button']} ${buttons['primary']}`}>
      {children}
    </a>
  </div>
)

/** How to install a tunnel program on the node's system. */
export function Install({ program, system }: { program: keyof typeof programNames; system: Programs['system'] }) {
  const text = useText()
  const { page, command } = sources[program][system]
  const name = { program: programNames[program] }
  return (
    <div className={css.card}>
      <p>{text('address.install', name)}</p>
      <OutsideButton href={page}>{text('address.download', name)}</OutsideButton>
      {command && (
        <>
          <p className={css.soft}>{text('address.install.or')}</p>
          <CodeLine line={command} />
        </>
      )}
    </div>
  )
}
