import { ExternalLink } from 'lucide-react'
import type { MessageId } from '../../node-core/contract/ids.ts'
import { useText } from '../app/language/language.tsx'
import buttons from './button.module.css'

/** The user's own chat at its provider. */
export interface Original {
  service: string
  url: string
}

/** What the user wants to continue. */
export interface Continued {
  /** A conversation, or with `isPost` a post that may be saved. */
  id: string
  isPost?: boolean
  leaf?: MessageId | undefined
  original?: Original | undefined
}

export function OriginalLink({ original: { service, url }, kind }: { original: Original; kind: 'primary' | 'plain' }) {
  return (
    <a href={url} target="_blank" rel="noopener noreferrer" className={`${buttons['button']} ${buttons[kind]}`}>
      {useText()('agents.continue.original', { service })}
      <ExternalLink size={16} aria-hidden />
    </a>
  )
}
