"""Replaces credentials in known formats before a value is hashed or stored."""

from ._common.exports import publish
from ._common.masking import MASK, mask_secrets

__all__ = ["MASK", "mask_secrets"]

publish(__name__)
