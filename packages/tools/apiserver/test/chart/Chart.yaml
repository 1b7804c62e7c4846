apiVersion: v2
name: shop
description: What a typical chart brings, to be waited for.
version: 1.0.0
