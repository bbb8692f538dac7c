/** Says that a preview leaves out what is neither a prompt nor an answer, and offers to include it. */
import type { ShareSource } from '../../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../button.tsx'
import social from '../social.module.css'

const kinds = ['reasoning', 'tools', 'system'] as const

interface Props {
  omitted: number
  source: ShareSource
  change(changes: ShareSource): void
}

export function LeftOut({ omitted, source, change }: Props) {
  const text = useText()
  if (omitted === 0 || (source.toolOutput !== false && kinds.every((kind) => source.include?.includes(kind)))) return null
  const include = [...new Set([...(source.include ?? []), ...kinds])]
  return (
    <p className={social.soft}>
      {text('imports.left-out', { count: omitted })}{' '}
      <Button kind="quiet" onClick={() => change({ include, toolOutput: true })}>
        {text('imports.left-out.include')}
      </Button>
    </p>
  )
}
