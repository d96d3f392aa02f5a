"""Masks that applications might write."""


def hide_pin(value):
    if isinstance(value, dict):
        return {
            name: "[masked]" if name == "pin" and isinstance(part, str) else hide_pin(part)
            for name, part in value.items()
        }
    return [hide_pin(part) for part in value] if isinstance(value, list) else value


def failing_mask(value):
    raise ValueError(f"cannot mask {value}")
