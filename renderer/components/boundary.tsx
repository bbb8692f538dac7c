import { Component, type ReactNode } from 'react'

interface Props {
  /** Rendered after `children` throws. */
  readonly fallback: ReactNode
  /** The current location. Changing it resets the boundary. */
  readonly at?: string
  readonly children?: ReactNode
}

/** An error boundary. React requires a class for this. */
export class ErrorBoundary extends Component<Props, { failed: boolean }> {
  override state = { failed: false }

  static getDerivedStateFromError(): { failed: boolean } {
    return { failed: true }
  }

  override componentDidUpdate(before: Props): void {
    if (this.state.failed && before.at !== this.props.at) this.setState({ failed: false })
  }

  override render(): ReactNode {
    return this.state.failed ? this.props.fallback : this.props.children
  }
}
