import { Check, Copy } from 'lucide-react'
import { useEffect, useState } from 'react'
import { useText } from '../app/language/language.tsx'
import { Button, IconButton } from './button.tsx'
import { copyText } from './copy-text.ts'
import { useToast } from './overlays/toasts.tsx'

/** How long “Copied” is shown, in milliseconds. */
const shownFor = 2000

/** Copies `content`. `what` overrides the label, and `wide` makes it visible. */
export function CopyButton({
  content,
  what,
  wide = false,
  kind = 'plain',
}: {
  content: string
  what?: string
  wide?: boolean
  kind?: 'plain' | 'primary'
}) {
  const text = useText()
  const [copied, setCopied] = useState(false)
  const toast = useToast()
  useEffect(() => {
    if (!copied) return
    const timer = setTimeout(() => setCopied(false), shownFor)
    return () => clearTimeout(timer)
  }, [copied])
  const copy = async () => {
    const done = await copyText(content)
    setCopied(done)
    if (!done) toast({ words: text('app.copy.refused') })
  }
  const label = what ?? text('app.copy')
  const icon = copied ? <Check size={16} aria-hidden /> : <Copy size={16} aria-hidden />
  return (
    <>
      {wide ? (
        <Button kind={kind} onClick={() => void copy()}>
          {icon}
          {copied ? text('app.copied') : label}
        </Button>
      ) : (
        <IconButton label={label} onClick={() => void copy()}>
          {icon}
        </IconButton>
      )}
      <span className="visually-hidden" role="status">
        {copied && text('app.copied')}
      </span>
    </>
  )
}
