import { useRef } from 'react'
import css from './artifact.module.css'

/**
 * Shows an artifact in a sandboxed iframe (see `node-core/contract/http/page-policy.ts`). Content goes in through a dedicated
 * port, and messages from the frame are ignored.
 */
export function ArtifactFrame({ text, title, live }: { text: string; title: string; live: boolean }) {
  const handed = useRef(false)
  const frame = useRef<HTMLIFrameElement>(null)
  const hand = () => {
    // Rewriting the document fires `load` again. Send the text only once.
    if (handed.current) return
    handed.current = true
    const { port1, port2 } = new MessageChannel()
    port1.postMessage(text)
    // The frame's origin is opaque, so the target must be '*'.
    frame.current?.contentWindow?.postMessage('begin', '*', [port2])
  }
  return (
    <iframe
      ref={frame}
      className={css.frame}
      src={live ? '/artifact-live.html' : '/artifact-still.html'}
      sandbox="allow-scripts"
      referrerPolicy="no-referrer"
      title={title}
      onLoad={hand}
    />
  )
}
